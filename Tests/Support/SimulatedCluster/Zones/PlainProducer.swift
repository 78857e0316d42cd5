// SPDX-License-Identifier: Apache-2.0

import KafkaProtocol
import Metadata
import Primitives
import RecordBatch
import Shard

/// A producer without idempotence or retries. It sends bursts of batches, and keeps its connection after an error.
final class PlainProducer: PartitionClient {
    static let firstNumber: Int64 = 500
    /// The longest request timeout with which a batch bypasses the store.
    static let urgentTimeoutMilliseconds: Int32 = 999
    private static let inFlightMax = 12
    /// Longer than any request's timeout.
    private static let patience = Nanoseconds.seconds(6)

    private let compressor = Compressor()
    /// The connection, and the number of its first batch.
    private var line: (session: KafkaSession, number: Int)?
    /// When each unanswered batch was sent, by its number.
    private var inFlight: [Int: Nanoseconds] = [:]
    private var nextLookup: Nanoseconds = 0
    /// When the latest acknowledged batch was sent.
    private(set) var lastSuccessfulSend: Nanoseconds = 0

    var isDone: Bool { inFlight.isEmpty }

    func work() {
        world.after(world.streams.workload.span(.milliseconds(10), .milliseconds(400))) { [weak self] in
            guard let self, let zones = scene.zones, zones.wantsMore || !isDone else { return }
            if let oldest = inFlight.values.min(), oldest + Self.patience < world.now { disconnect() }
            if nextLookup <= world.now {
                nextLookup = world.now + .seconds(1)
                findLeader {}
            }
            if let leader, zones.wantsMore, inFlight.count < Self.inFlightMax { sendBurst(to: leader, in: zones) }
            work()
        }
    }

    private func sendBurst(to broker: NodeID, in zones: ZonesWorkload) {
        guard let id = scene.id(of: partition), let replicas = scene.image.partition(id)?.replicas else { return }
        if let zone = zones.zone(of: process.address), ZonesWorkload.rack(of: broker) != zone,
            replicas.contains(where: { ZonesWorkload.rack(of: $0) == zone })
        {
            zones.wiretap.interruptCalm("\(process.address) of \(zone) is sent to broker \(broker)")
        }
        let isFollower = scene.replica(id, at: broker)?.isLeader == false
        var previous: ForwardLedger.Entry?
        for _ in 0..<world.streams.workload.number(in: 1...3) {
            let entry = send(over: session(to: broker), in: zones)
            if isFollower { entry.predecessor = previous }
            previous = entry
        }
    }

    private func send(over session: KafkaSession, in zones: ZonesWorkload) -> ForwardLedger.Entry {
        let number = zones.ledger.nextNumber
        if line?.session !== session { line = (session, number) }
        // The upload of a refused batch stays on offer, and has the size of the next batch.
        let isPostdated = world.isDisturbed && world.streams.workload.chance(1, in: 16)
        let time = Timestamp(isPostdated ? 9_000_000_000_000 : 1_750_000_000_000)
        var builder = BatchBuilder()
        builder.append(timestamp: time, key: SharedBytes("\(number)"), value: SharedBytes("x"))
        let batch = builder.build(using: compressor)
        var request = ProduceRequest(batch, to: partition)
        request.timeoutMs = world.streams.workload.pick([1_000, 4_000])
        // The first partition has two producers, so urgent batches meet some that wait for the store.
        if process.address.number == Self.firstNumber, world.seed.isMultiple(of: 3), !zones.isHealthy {
            request.timeoutMs = Self.urgentTimeoutMilliseconds
        }
        // Clocks drift, and the request may have to wait for its connection.
        let lifetime = Nanoseconds.milliseconds(Int64(request.timeoutMs) * 5 / 4 + 150) + 60 * world.options.latency
        let entry = ForwardLedger.Entry(
            number: number, connection: line?.number ?? number, expiry: world.now + lifetime)
        entry.isPostdated = isPostdated
        zones.ledger.willSend(entry, as: batch.bytes)
        inFlight[number] = world.now
        session.call(request, version: 11) { [weak self] response in
            self?.answered(entry, response?.responses.first?.partitionResponses.first)
        }
        return entry
    }

    private func answered(_ entry: ForwardLedger.Entry, _ answer: ProduceResponse.PartitionProduceResponse?) {
        guard let zones = scene.zones, let sendTime = inFlight.removeValue(forKey: entry.number) else { return }
        if let answer, answer.errorCode == 0 {
            lastSuccessfulSend = max(lastSuccessfulSend, sendTime)
            return zones.ledger.acknowledged(entry, at: answer.baseOffset)
        }
        if entry.isPostdated, answer?.errorCode == ErrorCode.invalidTimestamp.rawValue {
            return zones.ledger.failed(entry, with: .invalidTimestamp)
        }
        nextLookup = world.now
        zones.wiretap.interruptCalm("\(process.address) fails with code \(answer?.errorCode ?? -1)")
        guard let answer else { return }
        guard let code = ErrorCode(rawValue: answer.errorCode), code.invitesRetry else {
            return world.fail("producers are refused for a reason", "\(process.address): code \(answer.errorCode)")
        }
        zones.ledger.failed(entry, with: code)
    }
}
