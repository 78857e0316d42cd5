// SPDX-License-Identifier: Apache-2.0

internal import BrokerPorts
internal import ClusterControl
internal import KafkaClient
internal import Metadata
internal import Primitives

/// Keeps the generations of a link's two ends apart. Mirrors learn those of their sources, and a source that returns
/// after a failover learns that it is superseded.
struct SuccessionDuty: LinkDuty {
    static let name = "succession"
    /// Both clusters take writes until a round has reached the source.
    static let intervalMilliseconds: Int64 = 1_000
    /// A source's generation rises only when it takes over itself, so most rounds need not ask for it.
    private static let askingRoundCount = 30
    /// A promotion that fails may open the source just after another command's takeover, and die before it notices.
    /// Its request has arrived or expired after this time.
    private static let secondLookMilliseconds = 3 * RemoteCluster.millisecondsDefault

    static func runs(for link: Link) -> Bool { link.state != .paused }

    /// The mirrors as they were when the source last answered.
    private var settled: [Mirror] = []
    private var roundCount = 0
    private var secondLookAt: Instant?
    /// A topic that has taken over, and that a source other than Myelin did not refuse producers at the last look.
    private var unfenced: String?

    mutating func run(_ round: inout LinkRound, on host: LinkHost) async throws {
        let mirrors = round.image.mirrors(of: round.link.name)
        let copying = mirrors.filter { $0.state == .mirroring }
        roundCount += 1
        defer {
            if let unfenced {
                round.notes(
                    "", "'\(unfenced)' has taken over here, and no ACL of the source denies writes to it",
                    remedy: "Keep producers away from the source. 'myelin link promote \(round.link.name)' closes it, "
                        + "and names the records that only it has.")
            }
        }
        let now = host.runtime.now
        let isSecondLook = secondLookAt.map { $0 <= now } ?? false
        let isRepeat = (!copying.isEmpty || unfenced != nil) && roundCount % Self.askingRoundCount == 0
        guard round.applies, mirrors != settled || isSecondLook || isRepeat else { return }
        let wasUnfenced = unfenced.take() != nil
        if mirrors.contains(where: \.hasTakenOver) {
            do {
                try await SuccessionService(host).supersedeSources(of: round.link)
            } catch let fault as RemoteFault where fault.kind != .unsupported {
                // After a failover, a source that stays away is no news.
                let problem = "the source has not been told of the takeover: \(fault.message)"
                let remedy = fault.remedy(allowing: "alter on the cluster")
                return remedy.isEmpty ? round.notes("", problem) : round.fails("", problem, remedy: remedy)
            } catch is RemoteFault {
                // Kafka knows no generations. One whose ACLs cannot be listed has got none from a promotion.
                if isSecondLook || wasUnfenced, let fenced = try? await host.source(of: round.link).fencedTopics() {
                    unfenced = mirrors.filter(\.hasTakenOver).map(\.sourceTopic).filter { !fenced.contains($0) }.min()
                }
            }
        }
        if !copying.isEmpty, try await host.source(of: round.link).isMyelin() {
            try await learnGenerations(of: copying, in: round, on: host)
        }
        if mirrors != settled, mirrors.contains(where: \.hasTakenOver) {
            secondLookAt = host.runtime.now.advanced(byMilliseconds: Self.secondLookMilliseconds)
        } else if isSecondLook {
            secondLookAt = nil
        }
        settled = mirrors
    }

    private func learnGenerations(of mirrors: [Mirror], in round: LinkRound, on host: LinkHost) async throws {
        let known = try await host.source(of: round.link).successions(of: mirrors.map(\.sourceTopic))
        let raised = Generations.learned(by: mirrors, from: known)
        if !raised.isEmpty { _ = try await host.cluster.command(RaiseGenerations(raised)) }
    }
}
