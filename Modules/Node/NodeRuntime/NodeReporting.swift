// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import ClusterSecurity
package import Primitives
internal import Transport
package import WireProtocol

extension Admin.NodeReport {
    /// The report of this process.
    package init(_ role: NodeRole, _ id: NodeID, version: String, commit: String, startedAt: Timestamp, now: Timestamp)
    {
        self.init()
        (self.role, nodeID, self.version, self.commit) = (role, id, version, commit)
        (self.startedAt, wallClock) = (startedAt, now)
        material = TLSInventory.shared.watchedMaterial.map { item in
            .with {
                ($0.kind, $0.file, $0.subject, $0.endsAt) = (item.kind.rawValue, item.file, item.subject, item.endsAt)
                ($0.refusal, $0.missingHosts) = (item.refusal ?? "", item.missingHosts)
                ($0.issuer, $0.serialNumber) = (item.id?.issuer ?? "", item.id?.serialNumber ?? "")
            }
        }
    }
}
