// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Settings
internal import Tenancy
package import WireProtocol

/// The protection that one cluster enforces.
package struct ClusterProtection: ClusterPart {
    let cluster: ClusterEnvironment

    /// The settings that a topic overrides, as the controller has them; nil if there is no such topic.
    func ownSettings(of topic: String) async throws(RPCError) -> [String: String]? {
        do throws(RPCError) {
            return Dictionary(try await admin.alterTopic(topic, validateOnly: true).configs)
        } catch {
            guard error.code == .notFound else { throw error }
            return nil
        }
    }

    /// Sets these values, and adds them to what a topic has where the setting is a list of masks or origins.
    ///
    /// - Returns: Why the cluster has refused, by topic.
    package func add(_ additions: [(topic: String, settings: [String: String])]) async throws(RPCError) -> [String:
        String]
    {
        let lists = [Protection.maskedFieldsName, CopyOrigin.settingName]
        let alterations = additions.map { topic, settings in
            Admin.TopicAlteration.with {
                $0.name = topic
                $0.configs = settings.sorted(by: <).map { name, value in
                    .with { ($0.name, $0.operation, $0.value) = (name, lists.contains(name) ? .append : .set, value) }
                }
            }
        }
        var refusals: [String: String] = [:]
        for outcome in try await admin.alterTopics(alterations) { refusals[outcome.name] = outcome.error?.message }
        return refusals
    }

    /// Like `add`, but sends each setting of a refused topic again on its own. A policy that forbids a classification
    /// then does not hold back the masks.
    ///
    /// - Returns: Why the cluster has refused a setting, by topic.
    func addAsFarAsAllowed(
        _ additions: [(topic: String, settings: [String: String])]
    ) async throws(RPCError) -> [String: String] {
        var refusals = try await add(additions)
        var partsBySetting: [String: [(topic: String, settings: [String: String])]] = [:]
        for (topic, settings) in additions where settings.count > 1 && refusals[topic] != nil {
            refusals[topic] = nil
            for (name, value) in settings {
                partsBySetting[name, default: []].append((topic: topic, settings: [name: value]))
            }
        }
        for (_, parts) in partsBySetting.sorted(by: { $0.key < $1.key }) {
            let refused = try await add(parts)
            refusals.merge(refused) { first, _ in first }
        }
        return refusals
    }
}

extension [String: String] {
    init(_ configs: [Admin.ConfigSetting]) { self.init(configs.map { ($0.name, $0.value) }) { $1 } }
}
