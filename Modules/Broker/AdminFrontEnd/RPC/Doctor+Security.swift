// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterSecurity
internal import KafkaFrontEnd
internal import Linking
internal import Metadata
internal import Settings
internal import Shard

/// Checks of what is open. A default that Kafka's users expect gives only an info, which leaves the exit status 0.
extension Doctor {
    func accessControl() -> [Admin.Finding] {
        guard facts.view.configs.settings.accessPolicy == nil, facts.view.image.security.entryCount > 0 else {
            return []
        }
        return [
            finding(
                .accessControl, .warning, broker,
                "The cluster's ACLs have no effect: this broker has no authorizer, so every client may do everything.",
                "Set authorizer.class.name to StandardAuthorizer on every node, or remove the ACLs. To try them first,"
                    + " also set myelin.authorizer.rehearsal.", command: "myelin config explain authorizer.class.name")
        ]
    }

    func tokenAudience() -> [Admin.Finding] {
        let settings = facts.view.configs.settings
        guard settings[.tokenKeysURL] != nil, settings[.tokenAudiences].isEmpty else { return [] }
        return [
            finding(
                .loginSettings, .warning, broker,
                "Tokens that name an audience are refused, and those that name none log in.",
                "Set sasl.oauthbearer.expected.audience to the audience of tokens for this cluster.",
                command: "myelin config explain sasl.oauthbearer.expected.audience")
        ]
    }

    /// Such groups remain after an issuer has been renamed, replaced or removed.
    func groupsWithoutIssuer() -> [Admin.Finding] {
        let providers = GroupProviders(facts.view.configs.settings)
        guard let problem = providers.problem(in: facts.view.image.security) else { return [] }
        return [
            finding(
                .loginSettings, .warning, broker, problem.cause + ".", problem.remedy,
                command: "myelin config explain myelin.oauth.issuers")
        ]
    }

    func certificateSpelling() -> [Admin.Finding] {
        let settings = facts.view.configs.settings
        let mapping = settings.principalMapping
        guard settings.asksForClientCertificates, mapping != .wholeNames, mapping.spelling == .openssl else {
            return []
        }
        return [
            finding(
                .loginSettings, .info, broker,
                "Mapping rules see names as OpenSSL spells them, so a rule copied from Kafka misses a certificate with an"
                    + " email address or a serial number.",
                "If the rules come from Kafka, set myelin.ssl.principal.spelling to kafka on every node.",
                command: "myelin config explain myelin.ssl.principal.spelling")
        ]
    }

    func registryLogin() -> [Admin.Finding] {
        let settings = facts.view.configs.settings
        guard settings[.registryServesHTTP], let listener = settings.registryListenerName else { return [] }
        guard !settings.demandsLogin(on: listener) else { return [] }
        let reach =
            switch settings.accessPolicy?.hasGuests {
            case nil: "can read, change and delete every schema"
            case true?: "can read, change and delete the schemas that no team owns"
            case false?: "has the permissions of \(Principal.anonymous)"
            }
        return [
            finding(
                .registryLogin, .info, broker,
                "The schema registry needs no login: anyone who reaches its port \(reach).",
                "Name a SASL listener in myelin.registry.listener, or set myelin.registry.http.enable to false.",
                command: "myelin config explain myelin.registry.listener")
        ]
    }

    /// Access rules tell `Orders` from `orders`, and people easily do not.
    func caseTwins() -> [Admin.Finding] {
        let image = facts.view.image
        let twins =
            caseTwins(among: image.topicsByName().map(\.name), "topics")
            + caseTwins(among: image.security.users(), "users")
        guard facts.view.configs.settings[.allowsCaseTwins], image.security.entryCount > 0 else { return twins }
        let setting = BrokerSetting.allowsCaseTwins.name
        return twins + [
            finding(
                .caseTwins, .info, "cluster",
                "A new topic's name may differ from that of another only in letter case, as in Kafka.",
                "Forbid it unless a program needs such names.",
                command: "myelin config alter --broker all --set \(setting)=false")
        ]
    }

    /// Swift's comparison also groups the names that differ only in their Unicode form.
    private func caseTwins(among names: [String], _ noun: String) -> [Admin.Finding] {
        Dictionary(grouping: names) { $0.lowercased() }.values.filter { $0.count > 1 }.sorted { $0[0] < $1[0] }.map {
            finding(
                .caseTwins, .info, "\(noun) \($0.joined(separator: ", "))",
                "These \(noun) differ only in letter case or Unicode form, and each has its own ACLs.",
                "Remove the one that was made by mistake.")
        }
    }
}
