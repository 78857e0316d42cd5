// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import KafkaAdminProtocol
internal import KafkaFrontEnd
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard

struct DescribeConfigsHandler {
    let shard: BrokerShard

    func handle(_ request: DescribeConfigsRequest, _ context: RequestContext) {
        var response = DescribeConfigsResponse()
        // Groups and subscriptions have settings under any name, so the cluster does not limit their number.
        var freeNameCount = 0
        response.results = request.resources.uniqued(on: \.target).map { resource in
            var result = DescribeConfigsResponse.DescribeConfigsResult()
            result.resourceType = resource.resourceType
            result.resourceName = resource.resourceName
            do throws(DescribeConfigRefusal) {
                if [.group, .clientMetrics].contains(resource.target.kind) {
                    freeNameCount += 1
                    guard freeNameCount <= RequestLimits.nameCountMax else { throw .tooManyResources }
                }
                let wanted = resource.configurationKeys.map(Set.init)
                result.errorMessage = nil
                let entries = try resource.target.entries(named: wanted, on: shard)
                let held =
                    resource.target.kind == .topic ? HeldSettings(of: resource.resourceName, in: shard.image) : nil
                result.configs = entries.map { entry in
                    let isHeld = entry.origin == .topic && held?.appearsInherited(entry.name) == true
                    return .init(entry, isHeld: isHeld, request, version: context.version)
                }
            } catch {
                result.errorCode = error.kafkaCode.rawValue
                result.errorMessage = error.description
            }
            return result
        }
        context.respond(response)
    }
}

extension DescribeConfigsRequest.DescribeConfigsResource {
    var target: ConfigTarget { ConfigTarget(ConfigTarget.Kind(kafkaType: resourceType), name: resourceName) }
}

extension DescribeConfigsResponse.DescribeConfigsResourceResult {
    /// - Parameter isHeld: Shows the topic's value as a cluster-wide default. It is not shown as read-only, because
    ///   MirrorMaker 2 would then leave out the masks.
    fileprivate init(_ entry: ConfigEntry, isHeld: Bool, _ request: DescribeConfigsRequest, version: Int16) {
        func source(of origin: SettingOrigin) -> Int8 {
            (isHeld && origin == .topic ? .dynamicDefault : origin).kafkaSource
        }
        self.init()
        name = entry.name
        value = entry.value?.fittingKafkaString
        readOnly = entry.definition.scope == .readOnly && entry.definition.brokerSettings.isEmpty && !entry.isOfTopic
        // 6 is Kafka's DYNAMIC_BROKER_LOGGER_CONFIG.
        let ownSource = entry.name == RootLogger.definition.name ? 6 : source(of: entry.origin)
        if version >= 1 { configSource = ownSource } else { isDefault = entry.isDefault || isHeld }
        isSensitive = entry.definition.isSensitive
        if version >= 1, request.includeSynonyms {
            synonyms = entry.synonyms.map {
                var synonym = DescribeConfigsResponse.DescribeConfigsSynonym()
                synonym.name = $0.name
                synonym.value = $0.value.fittingKafkaString
                synonym.source = source(of: $0.origin)
                return synonym
            }
        }
        guard version >= 3 else { return }
        configType = entry.definition.kind.kafkaType
        documentation = request.includeDocumentation ? entry.definition.documentation : nil
    }
}

extension ConfigEntry {
    fileprivate var isOfTopic: Bool { SettingsTable.topic[name] != nil }
}
