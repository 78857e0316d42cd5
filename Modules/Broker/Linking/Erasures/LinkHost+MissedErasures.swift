// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
package import Erasing
internal import KafkaClient
internal import Metadata
internal import Primitives

extension LinkHost {
    /// A failover frees the mirrors only after the attempt that is under way.
    private static let sourceMilliseconds: Int64 = 3_000

    /// A `BackupCheck.Witness`: asks the sources of the active links what their mirrors lack, which the links' keepers
    /// then place. A source that does not answer leaves only its own mirrors and their copies in doubt.
    package func missedErasures() async throws -> [BackupCheck.Doubt] {
        let image = await cluster.image()
        let held = StartHold.topics(in: image)
        var doubts: [BackupCheck.Doubt] = []
        func doubt(_ topics: [TopicID], _ cause: String) {
            let names = topics.compactMap { image.topic($0)?.name }
            doubts.append(BackupCheck.Doubt(about: StartHold.topics(names, withCopiesIn: image), cause))
        }
        for link in image.links() where link.state == .active {
            let mirrors = image.mirrors(of: link.name).filter { $0.state == .mirroring && held.contains($0.topic) }
            guard !mirrors.isEmpty else { continue }
            do {
                let source = try source(of: link)
                guard try await source.isMyelin(withinMilliseconds: Self.sourceMilliseconds) else { continue }
                let theirs = try await ErasurePeer(source, of: link, on: self).history().history
                let own = try await ErasureArchive(of: cluster).all()
                let gaps = ErasureGaps(own: own, theirs: theirs, mirrors: mirrors).here
                guard let first = gaps.first else { continue }
                doubt(gaps.map(\.topic), "a mirror of link '\(link.name)' lacks erasure \(first.id) of its source")
            } catch {
                try Task.checkCancellation()
                let cause = (error as? RemoteFault)?.message ?? "\(error)"
                doubt(mirrors.map(\.topic), "the source of link '\(link.name)' cannot be asked: \(cause)")
            }
        }
        return doubts
    }
}
