// SPDX-License-Identifier: Apache-2.0

import MyelinClient
import PortalAPI
import Primitives
import WireProtocol

extension TeamSession {
    /// Also for an account that may only write to the topic.
    func partitions(of topic: String) async throws -> [PartitionIndex] {
        let count = try await explaining(topic) { try await liveTopic(topic).live.partitions }
        return (0..<Int32(clamping: count)).map { PartitionIndex($0) }
    }

    func registry(_ options: RegistryOptions, in context: CommandEnvironment) -> RegistrySession {
        RegistrySession(self)
    }

    func produce(
        to topic: String, with settings: ProducerSettings, _ body: (any RecordSink) async throws -> Void
    ) async throws -> (tally: ProduceTally, failure: (any Error)?) {
        let sink = PortalSink(session: self, topic: topic, partitionCount: try await partitions(of: topic).count)
        do {
            try await body(sink)
            return (sink.tally, nil)
        } catch {
            return (sink.tally, error)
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
