// SPDX-License-Identifier: MPL-2.0

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import javax.security.auth.x500.X500Principal;

/** Prints the name that Kafka gives each subject. The arguments (DER) and the lines (UTF-8) are in hex. */
public class Names {
  public static void main(String[] subjects) {
    var hex = HexFormat.of();
    for (var subject : subjects) {
      var name = new X500Principal(hex.parseHex(subject)).getName();
      System.out.println(hex.formatHex(name.getBytes(StandardCharsets.UTF_8)));
    }
  }
}
