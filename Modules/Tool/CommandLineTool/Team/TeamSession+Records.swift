// SPDX-License-Identifier: Apache-2.0

import HTTPCalls
import MyelinClient
import PortalAPI
import Primitives
import RecordUploads
import Synchronization
import ToolRecords
import WireProtocol

final class FirstViews: Sendable {
    fileprivate let byTopic = Mutex<[String: LiveView]>([:])
}

extension TeamSession {
    /// How long one request may wait for the team's quota.
    private static let throttleSecondsMax = 600

    /// Also for an account that may only write to the topic.
    func partitions(of topic: String) async throws -> [PartitionIndex] {
        let count = try await explaining(topic) { try await firstView(of: topic).partitions }
        return (0..<Int32(clamping: count)).map { PartitionIndex($0) }
    }

    /// The topic as the command first found it. A load needs several of its facts, and asks the portal once.
    func firstView(of topic: String) async throws -> LiveView {
        if let view = firstViews.byTopic.withLock({ $0[topic] }) { return view }
        let view = try await liveTopic(topic).live
        firstViews.byTopic.withLock { $0[topic] = view }
        return view
    }

    func registry(_ options: RegistryOptions, in context: CommandEnvironment) -> RegistrySession {
        RegistrySession(self)
    }

    func produce(
        to topic: String, with settings: ProducerSettings, _ body: (any RecordSink) async throws -> Void
    ) async throws -> (tally: ProduceTally, failure: (any Error)?) {
        let count = try await partitions(of: topic).count
        let sink = UploadSink(topic: topic, partitionCount: count, byteCountMax: NewBatch.byteCountMax) {
            try await post($0, to: topic)
        }
        return await sink.attempt(body)
    }

    /// Repeats the request only after status 429, which proves that nothing was stored.
    private func post(_ frames: [UInt8], to topic: String) async throws -> Upload.Outcome {
        guard frames.count <= NewBatch.byteCountMax else {
            throw ClientError(.refused("MESSAGE_TOO_LARGE"), "a record is too large for the portal, which takes 2 MiB")
        }
        var portal = portal
        // The client's own retries give up after a few seconds, and a low quota can need minutes.
        portal.client.retries = false
        var secondsLeft = Self.throttleSecondsMax
        while true {
            do {
                return Upload.Outcome(try await portal.ask(call(RecordEndpoints.sendBatch, topic), frames: frames))
            } catch let refusal as PortalRefusal {
                let (problem, seconds) = (refusal.problem, max(refusal.retryAfterSeconds ?? 1, 1))
                guard problem.status == 429, seconds <= secondsLeft else {
                    let isCertain = problem.status < 500 && problem.code != .outcomeUnknown
                    throw ClientError(isCertain ? .refused(problem.title) : .timedOut, problem.detail)
                }
                secondsLeft -= seconds
                try await Task.sleep(for: .seconds(seconds))
            }
        }
    }

    func obstacle(to topic: String) -> Failure {
        Failure("waiting for \(place)", advice: ["Your team may have reached its quota: myelin tenant quota TEAM"])
    }

    /// Explains a refusal as one about `topic`.
    func explaining<Value>(_ topic: String, _ ask: () async throws -> Value) async throws -> Value {
        do {
            return try await ask()
        } catch let refusal as PortalRefusal {
            throw await failure(refusal.error, about: .topic(topic))
        }
    }
}

extension Upload.Outcome {
    fileprivate init(_ sent: SentBatch) {
        self.init()
        byteCount = sent.sizeBytes
        spans = sent.partitions.map { (PartitionIndex($0.partition), Offset($0.firstOffset), Offset($0.lastOffset)) }
        for failure in sent.failures {
            var error = ClientError(failure.code.map { .refused($0) } ?? .timedOut, failure.message)
            error.invalidRecords[0] = failure.invalid
            failures += failure.records.map { ($0, error) }
        }
    }
}
