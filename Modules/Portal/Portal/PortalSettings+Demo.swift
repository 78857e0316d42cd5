// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import PortalWeb

extension PortalSettings {
    /// Whether the portal listens on loopback and has no public address, which a proxy or an identity provider needs.
    package var isLocalOnly: Bool { Self.isLocalOnly(host: host, address: address) }

    package static func isLocalOnly(host: String, address: String?) -> Bool {
        ["127.0.0.1", "::1", "localhost"].contains(host) && address == nil
    }

    /// Reads the people of `make demo`. No setting leads here: only `myelin-standalone` calls it.
    package mutating func offerDemoPeople(from path: String) throws {
        precondition(isLocalOnly, "other machines must not be offered the demo's people")
        demo = try JSONDecoder().decode(DemoPeople.self, from: Data(contentsOf: URL(filePath: path)))
    }
}
