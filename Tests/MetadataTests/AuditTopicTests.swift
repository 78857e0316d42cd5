// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Metadata
import Primitives
import Testing

@Suite("the topic of the audit")
struct AuditTopicTests {
    @Test("it has one partition, and its records stay for a year")
    func definition() throws {
        var deciding = try Deciding(brokers: [(1, nil), (2, nil)])
        let id = try deciding.run(EnsureInternalTopic(.audit)).get()
        let topic = try #require(deciding.image.topic(id))
        #expect(topic.name == "__audit")
        #expect(topic.partitions.map(\.replicas.count) == [2])
        #expect(deciding.image.configValue("cleanup.policy", of: .topic(topic.name)) == "delete")
        #expect(deciding.image.configValue("retention.ms", of: .topic(topic.name)) == "31536000000")
    }

    @Test("nobody deletes it")
    func deletion() throws {
        var deciding = try Deciding()
        let id = try deciding.run(EnsureInternalTopic(.audit)).get()
        #expect(
            try deciding.run(DeleteTopics([.id(id), .name("__audit")])) == [.failure(.isAudit), .failure(.isAudit)])
        #expect(deciding.image.topic(id) != nil)
    }
}
