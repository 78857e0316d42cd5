// SPDX-License-Identifier: Apache-2.0

import Tenancy
import Testing

@Suite("Masked fields")
struct FieldMaskTests {
    @Test("a field of a schema is hidden with the field around it")
    func schemaFields() {
        let fields = [["customer"], ["customer", "email"], ["email"], ["card", "number"]]
        #expect(fields.map(FieldMask(["customer.email", "card"]).hides(field:)) == [false, true, false, true])
    }

    @Test("names that match no field are found")
    func unmatched() {
        let mask = FieldMask(["emial, Phone", "first name", "customer.phone", "shop.phone"])
        let fields = [["first_name"], ["shop"], ["customer"], ["customer", "phone"]]
        #expect(mask.unmatched(among: fields) == ["emial, Phone", "shop.phone"])
        #expect(FieldMask(["straße"]).unmatched(among: [["stra_e"]]) == [])
    }

    @Test("an optional mask need not match, and hides its field")
    func optional() {
        let mask = FieldMask(["customer.phone?"])
        #expect(mask.unmatched(among: [["id"]]) == [] && mask.hides(field: ["customer", "phone"]))
    }

    @Test("a refusal suggests the nearest names")
    func nearest() {
        let fields = [["id"], ["card_number"], ["customer", "eMail"], ["giftCard"]]
        #expect(
            FieldMask.mismatch(of: ["card", "customer.emial", "iban"], among: fields).hasPrefix(
                "no field matches 'card' (nearest: card_number, giftCard), 'customer.emial' (nearest: eMail), 'iban'."))
    }
}
