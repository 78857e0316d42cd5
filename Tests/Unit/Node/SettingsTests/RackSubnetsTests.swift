// SPDX-License-Identifier: Apache-2.0

import Settings
import Testing

@Suite("the racks of clients by their subnets")
struct RackSubnetsTests {
    @Test(
        "the narrowest subnet of an address gives its rack",
        arguments: [
            ("10.0.0.1", "a"), ("10.0.16.0", "b"), ("10.0.31.255", "b"), ("10.0.32.0", "a"), ("10.0.16.7", "c"),
            ("::ffff:10.0.16.1", "b"), ("2001:DB8:0::7", "b"), ("10.1.0.0", nil), ("a00::1", nil), ("", nil),
        ] as [(String, String?)])
    func narrowest(address: String, rack: String?) throws {
        let subnets = try #require(RackSubnets.read("a=10.0.0.0/16, b = 10.0.16.0/20,c=10.0.16.7,b=2001:db8::/32"))
        #expect(subnets.rack(of: address) == rack)
    }

    @Test(
        "a malformed or repeated subnet is refused",
        arguments: [
            "10.0.0.0/8", "=10.0.0.0/8", "a=", "a=10.0.0.0/33", "a=10.0.0.0/", "a=host/8", "a=10.0.0.0/8,b=10.1.0.0/8",
        ])
    func refused(text: String) { #expect(RackSubnets.read(text) == nil) }
}
