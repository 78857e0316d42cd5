// SPDX-License-Identifier: Apache-2.0

import PortalWeb
import Testing

@Suite("what all pages share")
struct FrameTests {
    @Test("spaces around a value do not count, unless it is a password or is asked for exactly")
    func trimming() {
        let values = FormValues("name=+orders%C2%A0&blank=+%09&newPassword=+a+&text=+a%0D%0Ab%0D%0A")
        #expect(values["name"] == "orders" && values["blank"] == "" && values["newPassword"] == " a ")
        #expect(values["text"] == "a\nb" && values.exactly("text") == " a\nb\n" && values.exactly("none") == nil)
    }

    @Test("one odd parameter does not cost the others")
    func oddParameters() {
        let values = FormValues("a=1&a=2&&b[=x&search=100%&flag&c=x=y")
        #expect(values["a"] == "1" && values["search"] == "100%" && values["c"] == "x=y")
        #expect(values.exactly("flag") == "")
    }
}
