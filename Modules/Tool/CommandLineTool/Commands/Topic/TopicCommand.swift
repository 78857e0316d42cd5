// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

struct TopicCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "topic", abstract: "Manages topics, and produces and consumes records.",
        subcommands: [
            TopicCreate.self, TopicList.self, TopicDescribe.self, TopicAlter.self, TopicDelete.self, TopicProduce.self,
            TopicConsume.self, TopicCopy.self, TopicTrim.self, TopicRestore.self, TopicSearchCommand.self,
            TopicPromote.self,
            TopicKeep.self, TopicDeleted.self, TopicUndelete.self, TopicCopiesCommand.self, TopicPlaces.self,
            TopicTraffic.self, TopicErase.self, TopicErasures.self, TopicCertificate.self, TopicWorkersCommand.self,
            TopicCostsCommand.self, TopicReplication.self,
        ])
}
