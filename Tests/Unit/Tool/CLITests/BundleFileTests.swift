// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import Testing

@Suite("the files of a support bundle")
struct BundleFileTests {
    @Test(
        "a URL loses its login and its query, or is hidden whole if it is ambiguous",
        arguments: [
            ("see 'https://ann:secret@h.invalid/x'.", "see 'https://(hidden)@h.invalid/x'."),
            ("https://%ff:se@cret@h", "https://(hidden)@h"),
            ("jdbc:postgresql://h:5432/db?password=secret", "jdbc:postgresql://h:5432/db?(hidden)"),
            ("https://ann:se?cret@h/x", "(hidden)"), ("https://ann:12/cret@h/x", "(hidden)"),
            ("https://h1,https://ann:secret@h2", "(hidden)"), ("${SCHEME}://ann:secret@h", "${SCHEME}(hidden)"),
            (
                "SASL_SSL://a:9092,RPC://b:9190 for ann@example.org",
                "SASL_SSL://a:9092,RPC://b:9190 for ann@example.org"
            ),
        ])
    func logins(text: String, shown: String) { #expect(BundleFile.withoutLogins(text) == shown) }
}
