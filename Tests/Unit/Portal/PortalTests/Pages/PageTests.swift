// SPDX-License-Identifier: Apache-2.0

import PortalWeb
import Testing
import Text

@Suite("the portal's pages")
struct PageTests {
    private struct Time {
        let moment, exact, ago: String
    }

    @Test(
        "text of people stays text in a page",
        arguments: [
            ("<script>alert(1)</script>", "&lt;script&gt;alert(1)&lt;/script&gt;"),
            ("\" onclick=\"x", "&quot; onclick=&quot;x"), ("{{ago}} & {{/at}}", "{{ago}} &amp; {{/at}}"),
            // For Swift these are one character, for a browser a quotation mark that ends the attribute.
            ("\"\u{301} autofocus", "&quot;\u{301} autofocus"),
        ])
    func escaping(text: String, escaped: String) throws {
        let html = try Template.named("time").render(Time(moment: text, exact: text, ago: text))
        #expect(html == "<time datetime=\"\(escaped)\" title=\"\(escaped)\">\(escaped)</time>")
    }

    @Test("text stays text in the programs that a page shows")
    func quoting() {
        let client = ClientSettings(
            config: ["bootstrap.servers": "b:1", "sasl.username": "a'b\"c\\(d)", "sasl.password": "p"], rpc: "b:2",
            rpcUsesTLS: true)
        let code = Dictionary(
            uniqueKeysWithValues: Snippets(to: .write, "t", as: client).snippets.map { ($0.language, $0.code) })
        #expect(code["kcat"]?.contains(#"-X 'sasl.username=a'\''b"c\(d)'"#) == true)
        #expect(code["Python"]?.contains(#""sasl.username": "a'b\"c\\(d)","#) == true)
        #expect(code["Swift"]?.contains(#"user: "a'b\"c\\(d)", password: "p""#) == true)
        #expect(code.values.allSatisfy { !$0.contains("&quot;") && !$0.contains("{{") && $0.last != "\n" })
    }

    @Test("a program that is shown without its password takes it from its environment")
    func environmentPassword() {
        for use in [Snippets.Use.write, .read] {
            let client = ClientSettings(config: ["sasl.username": "shop.billing"], rpc: "b:2", rpcUsesTLS: true)
            #expect(Snippets(to: use, "t", as: client).snippets.allSatisfy { $0.code.contains("PASSWORD") })
        }
    }

    @Test("a refusal becomes a sentence")
    func words() {
        #expect(Words.sentence("is missing") == "Is missing.")
        #expect(Words.sentence("this needs the role 'admin' in tenant 'pay'").hasSuffix("in team 'pay'."))
    }

    @Test("a form is read as browsers send it")
    func forms() {
        let values = FormValues("name=two+words&purpose=a%26b%3D%C3%A9&empty=&retention.ms=7")
        #expect(values["name"] == "two words" && values["purpose"] == "a&b=é" && values["retention.ms"] == "7")
        #expect(values["empty"] == "" && values["none"] == "" && !values.isPreview)
        let taken = FormValues("name=Orders%21&take=name%3Dorders")
        #expect(taken["name"] == "orders" && taken.merging(FormValues("name=x&a=1"))["name"] == "orders")
        #expect(taken.isPreview && taken.merging(FormValues("a=1")).isPreview)
    }
}
