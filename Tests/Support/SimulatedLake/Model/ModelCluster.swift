// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Primitives
import Settings
import Text
import WireProtocol

/// What a worker can learn from the brokers of a cluster with one topic.
struct ModelCluster {
    struct Order {
        let id, person: String
        let time: Timestamp
        let ends: [Int64]
        var isRunning = true
        var isCertified = false
        var hasFound = false
        /// The names of tables.
        var confirmations: Set<String> = []
    }

    var info = Admin.ClusterInfoResponse.with {
        $0.clusterID = "cluster"
        $0.brokers = [.with { $0.folder = Admin.BrokerFolder() }]
    }
    var topicID = TopicID(high: 1, low: 1)
    /// Set after a failover.
    var mirror: Admin.MirrorStatus?
    var logs = [ModelLog()]
    var schemas = ModelSchemas()
    var masks: [String] = []
    var isCompacted = false
    var showsKeys = false
    /// The names of the tables that have announced themselves, and of the folders that they have left behind.
    var copies: Set<String> = [], formerCopies: Set<String> = []
    var orders: [Order] = []

    var records: [ModelRecord] { logs.flatMap(\.records) }

    var partitions: [Admin.PartitionInfo] {
        logs.enumerated().map { index, log in
            var info = Admin.PartitionInfo()
            info.topic = Stage.topic
            info.topicID = topicID
            info.partition = PartitionIndex(Int32(index))
            info.leaderEpoch = log.epoch
            info.logStartOffset = Offset(log.start)
            info.highWatermark = Offset(log.end)
            info.lastStableOffset = Offset(log.end)
            info.logEndOffset = Offset(log.end)
            return info
        }
    }

    /// Any other name is that of the portal's rows.
    func describe(_ name: String) -> Admin.TopicDescription {
        var topic = Admin.TopicDescription()
        topic.name = name
        topic.mirror = mirror
        guard name == Stage.topic else { return topic }
        topic.topicID = topicID
        topic.partitions = partitions
        topic.copies = copies.sorted().map(Self.copy)
        let settings: KeyValuePairs = [
            "cleanup.policy": isCompacted ? "compact,delete" : "delete", Protection.subjectName: "key",
            Protection.maskedFieldsName: masks.joined(separator: ","),
            MaskedKeys.settingName: showsKeys ? "visible" : "",
        ]
        topic.configs = settings.map { name, value in
            .with {
                $0.name = name
                $0.value = value
            }
        }
        return topic
    }

    static func copy(_ name: String) -> Admin.TopicCopyInfo {
        var copy = Admin.TopicCopyInfo(table: name)
        copy.topic = Stage.topic
        return copy
    }

    func answer(_ request: Admin.ErasureOrdersRequest) -> Admin.ErasureOrdersResponse {
        var response = Admin.ErasureOrdersResponse()
        for order in orders {
            var trace = Admin.ErasureTrace()
            trace.id = order.id
            trace.topicID = topicID
            trace.isRunning = order.isRunning
            response.history.append(trace)
            if tables(awaitedBy: order).contains(request.link) { response.awaitingIDs.append(order.id) }
            if request.wantedIDs.contains(order.id) { response.orders.append(document(of: order)) }
        }
        return response
    }

    func tables(awaitedBy order: Order) -> Set<String> {
        order.isCertified ? [] : copies.subtracting(order.confirmations)
    }

    /// See docs/contributing/formats/erasures.md.
    private func document(of order: Order) -> String {
        let key = UInt128(order.time.rawValue)
        let subject = SharedBytes(order.person)
        let digest = SubjectHash.bytes(of: [SubjectHash.hash(of: subject, under: 0)])
        let digests = Base64.encode(SubjectHash.bytes(of: [SubjectHash.hash(of: digest, under: key)]).array)
        return """
            {"version":2,"id":"\(order.id)","subjectField":"key","key":"\(String(key, radix: 16))",\
            "hashes":["\(String(SubjectHash.hash(of: subject, under: key), radix: 16))"],"digests":"\(digests)",\
            "topics":[{"name":"\(Stage.topic)","id":"\(topicID)","ends":\(order.ends),"lettersOf":[]}],\
            "orderedAt":\(order.time.rawValue)}
            """
    }
}
