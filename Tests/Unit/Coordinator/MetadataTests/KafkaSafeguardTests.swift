// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Metadata
import Primitives
import Settings
import Testing

@Suite("safeguards from Kafka's settings")
struct KafkaSafeguardTests {
    @Test("delete.topic.enable=false keeps a topic")
    func deletion() throws {
        let settings = try BrokerSettings(SettingLayers(file: ["delete.topic.enable": "false"]))
        var deciding = try Deciding(settings: settings)
        let id = try deciding.run(CreateTopics([NewTopic(name: "t", partitionCount: 1)]))[0].get().id
        let outcome = try deciding.run(DeleteTopics([.id(id), .name("t"), .name("other")]))
        #expect(outcome == [.failure(.disabled), .failure(.disabled), .failure(.unknown(.name("other")))])
        #expect(try deciding.run(RemoveTopics(names: ["t"], validateOnly: false)) == [.failure(.disabled)])
        #expect(deciding.image.topic(id) != nil)
    }

    @Test("delete.topic.enable=false keeps a mirror only while its link selects it")
    func withdrawnMirror() throws {
        let settings = try BrokerSettings(SettingLayers(file: ["delete.topic.enable": "false"]))
        var deciding = try Deciding(settings: settings)
        let link = Link(name: "west", source: ["kafka:9092"], topics: ["*"])
        _ = try deciding.run(AlterLink(link.name, [.create(link)])).get()
        let mirror = NewMirror(NewTopic(name: "t", partitionCount: 1), of: "t", id: .zero)
        _ = try deciding.run(StartMirrors(link: link.name, [mirror]))[0].get()
        #expect(try deciding.run(DeleteTopics([.name("t")])) == [.failure(.disabled)])
        _ = try deciding.run(AlterLink(link.name, [.removeTopics(["t"])])).get()
        _ = try deciding.run(DeleteTopics([.name("t")]))
        #expect(deciding.image.topic(named: "t") == nil)
    }

    @Test("transaction.state.log.min.isr only raises the topic's minimum", arguments: [nil, "1", "2"] as [String?])
    func transactionState(given: String?) throws {
        let file = given.map { ["transaction.state.log.min.isr": $0] } ?? [:]
        var deciding = try Deciding(settings: BrokerSettings(SettingLayers(file: file)))
        _ = try deciding.run(EnsureInternalTopic(.transactionState)).get()
        #expect(
            deciding.image.configValue("min.insync.replicas", of: .topic("__transaction_state"))
                == (given == "2" ? "2" : nil))
    }
}
