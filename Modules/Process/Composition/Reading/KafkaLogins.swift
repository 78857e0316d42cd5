// SPDX-License-Identifier: Apache-2.0

import Settings

/// The SASL users and mechanisms of Kafka's settings, of a JAAS file, and of Bitnami's variables.
///
/// Kafka has them for each listener, and Myelin for all listeners together. Listeners that differ are refused, because
/// their union would let a client in where Kafka does not.
struct KafkaLogins {
    let variables: KafkaVariables

    static let fileOption = "-Djava.security.auth.login.config="
    static let javaVariables = ["KAFKA_OPTS", "EXTRA_ARGS", "JAVA_TOOL_OPTIONS"]
    private static let jaas = "sasl.jaas.config"
    private static let mechanisms = "sasl.enabled.mechanisms"
    private static let bitnamiFiles = [
        "/bitnami/kafka/config/kafka_jaas.conf", "/opt/bitnami/kafka/config/kafka_jaas.conf",
    ]

    func apply(to draft: inout SettingsDraft) {
        let listeners = draft.clientListeners(with: .saslPlaintext, .saslSSL)
        let kerberos = KafkaKerberos(listeners: listeners, takenFrom: &draft)
        var given: [GivenSetting] = []
        for setting in draft.take(where: {
            $0.isForm(of: Self.jaas) || $0.isForm(of: Self.mechanisms) && $0.name != Self.mechanisms
        }) {
            if listeners.contains(where: { setting.name == Self.jaas || setting.belongs(to: $0) }) {
                given.append(setting)
            } else {
                draft.ignore(setting, "it belongs to no listener with SASL", isWarning: true)
            }
        }
        guard !listeners.isEmpty else {
            for variable in userVariables + [filePath?.origin].compactMap(\.self) {
                draft.notes.remark("\(variable) has no effect: no listener has SASL", isWarning: true)
            }
            return
        }
        uniteMechanisms(given.filter { $0.isForm(of: Self.mechanisms) }, of: listeners, in: &draft)
        let texts = given.filter { $0.isForm(of: Self.jaas) }
        let file = filePath.flatMap { variables.contents(of: $0, in: &draft) }
        kerberos.apply(texts, file: file, to: &draft)
        readUsers(texts, file: file, of: listeners, in: &draft)
        allowSecretsInPlaintext(&draft)
    }

    private var userVariables: [String] {
        variables.names.filter {
            ["KAFKA_CLIENT_USERS", "KAFKA_CLIENT_PASSWORDS", "KAFKA_BROKER_USER", "KAFKA_BROKER_PASSWORD"].contains(
                where: $0.hasPrefix)
        }
    }

    private var filePath: GivenSetting? {
        for case let options? in Self.javaVariables.map({ variables.setting(Self.jaas, from: $0) }) {
            guard let option = options.value.ranges(of: Self.fileOption).last else { continue }
            // Java also takes a second equals sign, and a URL.
            let path = options.value[option.upperBound...].prefix { !$0.isWhitespace }.filter { !"\"'".contains($0) }
            return options.implying(Self.jaas, String(path.trimmingPrefix("=").trimmingPrefix("file:")))
        }
        guard variables.hasSettings else { return nil }
        return Self.bitnamiFiles.first { (try? variables.read($0)) != nil }.map {
            GivenSetting(name: Self.jaas, value: $0, form: .kafkaVariable, origin: $0)
        }
    }

    private func uniteMechanisms(_ own: [GivenSetting], of listeners: [String], in draft: inout SettingsDraft) {
        guard let first = own.first else { return }
        if let common = draft[Self.mechanisms], !common.form.isKafkas, common.form < first.form {
            for setting in own { draft.ignore(setting, "\(Self.mechanisms) overrides it", isWarning: true) }
            return
        }
        let lists = listeners.map { listener in
            [String].split(
                (own.first { $0.belongs(to: listener) }?.value ?? draft.text(of: Self.mechanisms)).uppercased()
            ).sorted()
        }
        guard Set(lists).count == 1 else {
            return draft.refuse(first, "all SASL listeners have the same mechanisms. Set only \(Self.mechanisms).")
        }
        for common in draft.take(where: { $0.name == Self.mechanisms }) {
            draft.ignore(common, "every SASL listener has a list of its own")
        }
        draft.translated += own
        draft.add(first.implying(Self.mechanisms, lists[0].joined(separator: ",")))
    }

    /// A listener's users are in its own settings, or else in the JAAS file, Bitnami's variables or the common setting.
    private func readUsers(
        _ texts: [GivenSetting], file: GivenSetting?, of listeners: [String], in draft: inout SettingsDraft
    ) {
        let bitnami = bitnamiUsers(&draft)
        var all: [GivenSetting] = texts + [file].compactMap(\.self) + (bitnami?.sources ?? [])
        var lists: Set<[String: String]> = []
        for listener in listeners {
            var users: [String: String]?
            var sources: [GivenSetting] = []
            func read(_ candidates: [GivenSetting]) {
                guard users == nil else { return }
                sources += candidates
                users = candidates.compactMap { passwords(in: $0, for: listener, &draft) }.first
            }
            read(texts.filter { $0.belongs(to: listener) })
            read([file].compactMap(\.self))
            if users == nil, let bitnami {
                users = bitnami.passwords
                sources += bitnami.sources
            }
            read(texts.filter { $0.name == Self.jaas })
            lists.insert(users ?? [:])
            draft.translated += sources
        }
        all.removeAll { given in draft.translated.contains { $0.origin == given.origin && $0.name == given.name } }
        for unused in all {
            draft.ignore(unused, "every SASL listener has its users from another place", isWarning: true)
        }
        if lists.count > 1, let cause = texts.first ?? file {
            return draft.refuse(
                cause,
                "\(listeners.joined(separator: " and ")) have different users, and a user of Myelin can log in at "
                    + "every SASL listener. Give them the same users, and restrict those with ACLs.")
        }
        draft.notes.passwords = lists.first ?? [:]
        guard draft.notes.passwords.isEmpty, draft["listeners"]?.form.isKafkas == true else { return }
        draft.notes.remark("the settings list no SASL user, and there is no default user: see 'myelin user --help'")
    }

    /// The users of the PLAIN module; nil if the text has none in use.
    private func passwords(in text: GivenSetting, for listener: String, _ draft: inout SettingsDraft) -> [String:
        String]?
    {
        guard let modules = JAASModule.all(in: text.value) else {
            draft.refuse(text, "the JAAS text is malformed. Each login module ends with a semicolon.")
            return nil
        }
        var passwords: [String: String]?
        for module in JAASModule.inUse(among: modules, by: listener) {
            switch module.className.trimmingPrefix("org.apache.kafka.common.security.") {
            case "plain.PlainLoginModule":
                if draft.text(of: Self.mechanisms).contains("PLAIN") { passwords = passwords ?? module.passwords }
            // Its options are the broker's own login. The users of SCRAM are in the cluster.
            case "scram.ScramLoginModule": break
            case _ where module.isKerberos: break
            case "oauthbearer.OAuthBearerLoginModule" where draft["sasl.oauthbearer.jwks.endpoint.url"] != nil: break
            default:
                draft.refuse(
                    text,
                    "Myelin loads no login modules. Use Kafka's for PLAIN, SCRAM or Kerberos, or OAUTHBEARER with "
                        + "sasl.oauthbearer.jwks.endpoint.url.")
            }
        }
        if passwords?.values.contains(where: { $0.isEmpty || PropertiesText.hasPlaceholder($0) }) == true {
            draft.refuse(text, "a password is empty or a placeholder. Write the password itself.")
        }
        return passwords
    }

    private func bitnamiUsers(_ draft: inout SettingsDraft) -> (passwords: [String: String], sources: [GivenSetting])? {
        func list(_ variable: String, formerly older: String) -> [String]? {
            let given =
                variables.setting(Self.jaas, from: older) ?? variables.secret(Self.jaas, from: variable, in: &draft)
            return given?.value.split { ",;".contains($0) || $0.isWhitespace }.map(String.init)
        }
        let sources = userVariables.compactMap { variables.setting(Self.jaas, from: $0) }
        guard let first = sources.first else { return nil }
        let names = list("KAFKA_CLIENT_USERS", formerly: "KAFKA_BROKER_USER") ?? ["user"]
        let passwords = list("KAFKA_CLIENT_PASSWORDS", formerly: "KAFKA_BROKER_PASSWORD") ?? []
        if names.count != passwords.count {
            draft.refuse(first.message("KAFKA_CLIENT_PASSWORDS must have one password for each of KAFKA_CLIENT_USERS"))
        }
        return (Dictionary(zip(names, passwords)) { $1 }, sources)
    }

    /// Kafka serves PLAIN and OAUTHBEARER without TLS if its settings say so, where Myelin wants a second setting.
    private func allowSecretsInPlaintext(_ draft: inout SettingsDraft) {
        let name = "myelin.sasl.plaintext.secrets"
        let users = draft.notes.passwords.isEmpty ? nil : draft.translated.first { $0.isForm(of: Self.jaas) }
        guard draft[name] == nil, !draft.clientListeners(with: .saslPlaintext).isEmpty,
            let cause = [draft[Self.mechanisms], users].compactMap(\.self).first(where: \.form.isKafkas),
            ["PLAIN", "OAUTHBEARER"].contains(where: { draft.text(of: Self.mechanisms).contains($0) })
        else { return }
        draft.add(cause.implying(name, "true"))
        draft.notes.remark(cause.message("passwords and tokens are accepted without TLS, as on Kafka"), isWarning: true)
    }
}
