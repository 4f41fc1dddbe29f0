# SPDX-License-Identifier: MPL-2.0
#
# What the Terraform Registry takes: a zip per platform, SHA256SUMS that also lists the manifest, its detached GPG
# signature, and the manifest itself. Beside them, a software bill of materials (SBOM) per platform.
version: 2

project_name: terraform-provider-kafka

# Also for the tools, which then share compiled packages with the provider.
env:
  - CGO_ENABLED=0

before:
  hooks:
    - go build -trimpath -buildvcs=false -modfile=tools/cyclonedx-gomod/go.mod -o bin/ github.com/CycloneDX/cyclonedx-gomod/cmd/cyclonedx-gomod
    - go build -trimpath -buildvcs=false -modfile=tools/go-licenses/go.mod -o bin/ github.com/google/go-licenses/v2

builds:
  - hooks:
      pre: tools/notices.sh {{ .Os }} {{ .Arch }} bin/notices/{{ .Os }}_{{ .Arch }}.txt
    # The same commit gives the same files: no paths, no build time, and nothing that depends on the clone, such as the
    # length of a short commit ID. `make release-compare` checks it.
    mod_timestamp: "{{ .CommitTimestamp }}"
    flags:
      - -trimpath
      - -buildvcs=false
    ldflags:
      - -s -w -X main.version={{ .Version }} -X main.commit={{ printf "%.12s" .FullCommit }}
    # `make release-dry-run` replaces these two lines by one platform.
    goos: [freebsd, windows, linux, darwin]
    goarch: [amd64, "386", arm, arm64]
    ignore:
      - goos: darwin
        goarch: "386"
      - goos: darwin
        goarch: arm
      - goos: windows
        goarch: arm
    binary: "{{ .ProjectName }}_v{{ .Version }}"

archives:
  - id: zip
    formats: [zip]
    # Without info, the ZIP file would depend on the times and the permissions of the files in the clone.
    files:
      - src: LICENSE
        dst: LICENSE.txt
        info: &fixed
          mode: 0644
          mtime: "{{ .CommitDate }}"
      - src: bin/notices/{{ .Os }}_{{ .Arch }}.txt
        dst: THIRD_PARTY_NOTICES.txt
        info: *fixed
    name_template: "{{ .ProjectName }}_{{ .Version }}_{{ .Os }}_{{ .Arch }}"

sboms:
  - id: sbom
    artifacts: binary
    cmd: ../bin/cyclonedx-gomod # from dist/
    args: [bin, -json, -std, -noserial, -notimestamp, -version, "v{{ .Version }}", -output, $document, $artifact]
    documents: ["{{ .ProjectName }}_{{ .Version }}_{{ .Os }}_{{ .Arch }}.sbom.json"]

checksum:
  name_template: "{{ .ProjectName }}_{{ .Version }}_SHA256SUMS"
  algorithm: sha256
  # The Registry rejects a release if SHA256SUMS lists other files, such as an SBOM. GoReleaser writes the list again
  # after it is signed, so without this the list has the signature, which is then no longer valid.
  ids: [zip]
  extra_files:
    - glob: terraform-registry-manifest.json
      name_template: "{{ .ProjectName }}_{{ .Version }}_manifest.json"

signs:
  - artifacts: checksum
    args:
      - --batch
      - --local-user
      - "{{ .Env.GPG_FINGERPRINT }}"
      - --output
      - "${signature}"
      - --detach-sign
      - "${artifact}"

snapshot:
  version_template: "{{ incpatch .Version }}-dev"

release:
  github:
    owner: kafka-layout
    name: terraform-provider-kafka
  # A published release cannot be replaced, only superseded: a person looks before the Registry takes it.
  draft: true
  # A repeated release job would otherwise leave two drafts of one tag.
  replace_existing_draft: true
  extra_files:
    - glob: terraform-registry-manifest.json
      name_template: "{{ .ProjectName }}_{{ .Version }}_manifest.json"

changelog:
  # CHANGELOG.md is not generated.
  disable: true
