#!/bin/sh
# Runs a command, prints its output as Markdown, and adds it to the summary of the job. The exit code is that of the
# command. With -json, Terraform's errors and warnings are sorted into sections, and equal ones are folded.
# The script passes signals on to the command, and waits until it has ended.
#
# Usage: sh summary.sh TITLE COMMAND [ARGUMENT...]

# With job control, which bash can inherit through SHELLOPTS, setsid would fork and exit with 0 at once.
set -eu +m

title=$1
shift
summary=${SUMMARY_FILE:-${GITHUB_STEP_SUMMARY:-/dev/null}}
json=false
for argument in "$@"; do [ "$argument" != -json ] || json=true; done
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Terraform exits at once after a second signal. In its own session, it does not get a signal to the process group,
# such as Ctrl-C, both directly and from this script. The price is that a SIGKILL to the group does not end it.
if command -v setsid > /dev/null; then set -- setsid "$@"; fi

# A shell runs traps only while the command is in the background. There, the command ignores SIGINT at its start, so it
# always gets SIGTERM, which means the same to Terraform. It also needs the standard input under another number.
exec 3<&0
trap 'signalled=true; kill -TERM "${!:-}" 2> /dev/null || true' HUP INT TERM
"$@" <&3 3<&- > "$work/output" 2>&1 &

# A signal ends the wait before the command has ended.
signalled=true
while "$signalled"; do
  signalled=false
  code=0
  wait "$!" || code=$?
done
trap '' HUP INT TERM

jq -nrR --arg title "$title" --argjson code "$code" --argjson json "$json" '
  # Names from the cluster can contain any character. Markdown shows indented lines as plain text. The spaces break up
  # code fences and the workflow commands of GitHub.
  def lines: (split("\n")[] // "") | gsub("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]"; "\ufffd");
  def indented: gsub("``"; "` ` ") | gsub("##\\["; "## [") | sub("^(?<indent>\\s*)::"; "\(.indent): :") | "    " + .;
  def as_text: lines | indented;

  # Lines break only at spaces, so that an entry for accept_risks can be copied. Indented lines stay
  # whole, because an error can have configs to paste.
  def wrapped: lines | if length > 96 and (startswith(" ") | not) then scan("\\S.{0,95}(?=\\s|$)|\\S+") else . end | indented;

  def section:
    if .detail | test("\nRisk: .*\\z") then
      if .severity == "error" then "Risks that stop the plan"
      elif .detail | test("\nAccepted by accept_risks:.*\n+Risk: .*\\z") then "Accepted risks"
      else "Other risks" end
    elif .severity == "error" then "Errors"
    elif .summary | test("^(New replica assignment|Balance of the cluster|The balance |Moves of the balance)") then "Cost of moves"
    else "Notes and warnings" end;

  def place: .address // (.range | select(.) | "\(.filename):\(.start.line)");

  # Prints one title, and each of its details once, below all resources that have it.
  def folded:
    "", (.[0].summary + if length > 1 then " (\(length) times)" else "" end | wrapped),
    (group_by(.detail) | map((map(place) | unique | join(", ")) + "\n" + .[0].detail) | join("\n\n") | wrapped);

  [inputs | (select($json) | fromjson? | objects) // {type: "text", "@message": .}] as $messages
  | [$messages[] | select(.type == "diagnostic").diagnostic | .detail //= "" | .section = section] as $diagnostics
  | any($diagnostics[]; .severity == "error") as $failed
  | "## \($title)\(if $code != 0 then " (exit code \($code))" else "" end)", "",
    # After an error, Terraform counts only a part of the changes.
    ($messages[] | select(.type == "text" or (.type == "change_summary" and ($failed | not)))["@message"] | as_text),
    (("Risks that stop the plan", "Errors", "Accepted risks", "Other risks", "Cost of moves", "Notes and warnings") as $name
      | $diagnostics | map(select(.section == $name)) | select(length > 0)
      | "", "### \($name) (\(length))",
        (group_by(.summary)[] | folded)),
    (select($failed)
      | [$messages[] | select(.type == "planned_change")["@message"]] | select(length > 0)
      | "", "### Planned changes (\(length))", "",
        ("The list lacks the resources with errors, and those that depend on them.", "", sort[] | as_text)),
    ""
' "$work/output" > "$work/report"

cat "$work/report"

# GitHub drops a summary that is larger than 1 MiB.
head -c 1000000 "$work/report" >> "$summary"
if [ "$(wc -c < "$work/report")" -gt 1000000 ]; then
  printf '\n\nThe summary ends here. The log of the job has the rest.\n\n' >> "$summary"
fi
exit "$code"
