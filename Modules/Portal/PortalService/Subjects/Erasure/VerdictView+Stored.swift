// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import PortalAPI

// Rows keep a verdict as text, because `Tenancy` does not know the cluster's messages.
extension VerdictView {
    init(stored text: String) throws { self = try JSONDecoder().decode(Self.self, from: Data(text.utf8)) }

    func stored() throws -> String { String(decoding: try json(), as: UTF8.self) }
}
