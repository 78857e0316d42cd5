// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import NodeRuntime
import Primitives
import Transport
import WireProtocol

/// Keeps the clock of a portal or a lake worker with the brokers of its first cluster.
/// - SeeAlso: docs/contributing/decisions/0055-time.md
package struct ClockWatch: Sendable {
    private static let interval = Duration.seconds(1)
    /// How long an agreement with the majority lasts, unless the system clock jumps.
    private static let restMilliseconds: Int64 = 30_000

    private let admin: AdminClient
    private let work: Task<Void, Never>

    /// - Parameter cluster: RPC addresses of some brokers.
    init(of cluster: String, credentials: RPCCredentials, limitMilliseconds: Int64, log: EventLog) throws(RPCError) {
        // A broker takes some seconds to answer while other nodes hang.
        let admin = try AdminClient(
            address: cluster, hello: .portal, deadlineMilliseconds: 10_000, credentials: credentials)
        self.admin = admin
        SteadyClock.process.start(at: SteadyClock.machine, limitMilliseconds: limitMilliseconds)
        SteadyClock.process.isInDoubt = true
        work = Task { await Self.watch(admin, limit: limitMilliseconds, log: log) }
    }

    package func stop() async {
        work.cancel()
        await work.value
        await admin.close()
    }

    private static func watch(_ admin: AdminClient, limit: Int64, log: EventLog) async {
        var due = SteadyClock.machine.now
        var wasWrong = false
        repeat {
            let start = SteadyClock.machine
            guard start.now >= due || SteadyClock.process.isWrong(start) != wasWrong else { continue }
            let isSettled = await compare(with: admin, limit: limit, log: log)
            // Brokers that were set to another time together with this machine need a moment to agree on it.
            let hasChanged = SteadyClock.process.isWrong(SteadyClock.machine) != wasWrong
            due = start.now.advanced(byMilliseconds: hasChanged ? 3_000 : isSettled ? restMilliseconds : 0)
            guard hasChanged else { continue }
            wasWrong.toggle()
            if wasWrong {
                log.error("the system clock is too far from the cluster's time, and is ignored: set the clock")
            } else {
                log.notice("the system clock is in use again")
            }
        } while (try? await Task.sleep(for: interval)) != nil
    }

    /// - Returns: False if the brokers should be asked again soon.
    private static func compare(with admin: AdminClient, limit: Int64, log: EventLog) async -> Bool {
        let clock = SteadyClock.process
        let asked = SteadyClock.machine.now
        var brokers: [Admin.NodeReport] = []
        // This only turns to a broker that answers. The next call tells if there is none.
        _ = try? await admin.learnBrokers(withinMilliseconds: 5_000)
        do throws(RPCError) {
            brokers = try await admin.nodeReports().filter { $0.role == .broker }
        } catch {
            if clock.isInDoubt, !Task.isCancelled {
                log.warning(
                    "background work waits until the brokers tell the time: \(error.message); start the brokers of "
                        + "myelin.portal.cluster, or read in their logs what they wait for", limitedBy: "clock")
            }
            return false
        }
        let reading = SteadyClock.machine
        let delay = reading.now.milliseconds(since: asked)
        let times = brokers.filter { $0.error == nil }.map(\.wallClock)
        guard !times.isEmpty else { return false }
        // A single broker needs this machine to agree.
        let second = brokers.count == 1 ? [reading.system] : []
        let bounds = SteadyClock.bounds(of: times + second, among: brokers.count + second.count)
        if let bounds {
            clock.confine(to: bounds.lowerBound...bounds.upperBound.advanced(byMilliseconds: delay), at: reading.now)
        }
        let own = clock.time(at: reading).rawValue
        let nearCount = times.count { $0.rawValue.clampedMinus(own).magnitude <= limit.clampedPlus(delay) }
        clock.isInDoubt = nearCount * 2 <= times.count
        if clock.isInDoubt {
            log.error(
                "background work waits, because this clock and the brokers' differ by more than "
                    + "myelin.clock.skew.max.ms: set the one that is wrong", limitedBy: "clock")
        }
        return bounds != nil && !clock.isInDoubt
    }
}
