// SPDX-License-Identifier: Apache-2.0

import Settings

/// Kafka's key stores and trust stores. Myelin reads them if they are PEM files.
struct KafkaKeyStores {
    let variables: KafkaVariables

    /// Where the images of Apache and Confluent look for the files that their variables name.
    private static let secretsFolder = "/etc/kafka/secrets/"
    private static let bitnamiFolders = ["/bitnami/kafka/config/certs/", "/opt/bitnami/kafka/config/certs/"]
    private static let unused = "no listener has TLS"

    /// Adds the settings that the start scripts of the images make of their own variables.
    func add(to draft: inout SettingsDraft, in dialect: KafkaDialect?) {
        let listeners = draft.clientListeners(with: .ssl, .saslSSL)
        guard !listeners.isEmpty else {
            for variable in variables.names
            where ["KAFKA_SSL_", "KAFKA_TLS_", "KAFKA_CERT"].contains(where: variable.hasPrefix) {
                guard case .readElsewhere = KafkaVariableKind(variable, "") else { continue }
                draft.notes.remark("\(variable) has no effect: \(Self.unused)", isWarning: true)
            }
            return
        }
        func file(_ name: String, _ variable: String) -> GivenSetting? {
            variables.setting(name, from: variable).map { $0.implying(name, Self.secretsFolder + $0.value) }
        }
        let found = [
            file("ssl.keystore.location", "KAFKA_SSL_KEYSTORE_FILENAME"),
            file("ssl.truststore.location", "KAFKA_SSL_TRUSTSTORE_FILENAME"),
            file("ssl.key.password", "KAFKA_SSL_KEY_CREDENTIALS").flatMap { variables.contents(of: $0, in: &draft) },
            variables.secret("ssl.key.password", from: "KAFKA_CERTIFICATE_PASSWORD", in: &draft),
            variables.setting("ssl.truststore.location", from: "KAFKA_TLS_TRUSTSTORE_FILE"),
            variables.setting("ssl.client.auth", from: "KAFKA_TLS_CLIENT_AUTH"),
            variables.setting("ssl.keystore.type", from: "KAFKA_TLS_TYPE").map {
                $0.implying($0.name, $0.value.uppercased())
            },
        ]
        for case let setting? in found { draft.add(setting) }
        for variable in variables.names where variable.matches(anyOf: ["KAFKA_TLS_*_CLIENT_AUTH"]) {
            let listener = variable.dropFirst("KAFKA_TLS_".count).dropLast("_CLIENT_AUTH".count).lowercased()
            if let own = variables.setting("listener.name.\(listener).ssl.client.auth", from: variable) {
                draft.add(own)
            }
        }
        if dialect == .bitnami { addBitnamiDefaults(to: &draft) }
    }

    /// Bitnami's image finds its stores by their names, and demands certificates from clients.
    private func addBitnamiDefaults(to draft: inout SettingsDraft) {
        func path(_ file: String) -> String? {
            Self.bitnamiFolders.map { $0 + file }.first { (try? variables.read($0)) != nil }
        }
        var defaults = [("ssl.client.auth", "required"), ("ssl.truststore.location", path("kafka.truststore.pem"))]
        if !draft.settings.contains(where: { $0.isForm(of: "ssl.keystore.location") }) {
            let file = draft["ssl.keystore.type"]?.value == "PEM" ? "kafka.keystore.pem" : "kafka.keystore.jks"
            defaults.append(("ssl.keystore.location", path(file) ?? Self.bitnamiFolders[0] + file))
            defaults.append(("myelin.ssl.key.location", path("kafka.keystore.key")))
        }
        for case (let name, let value?) in defaults where draft[name] == nil {
            draft.add(
                GivenSetting(name: name, value: value, form: .kafkaVariable, origin: "Bitnami's default of \(name)"))
        }
    }

    /// Refuses the stores that are in use and that Myelin cannot read.
    static func check(_ draft: inout SettingsDraft) {
        let usesTLS =
            !draft.clientListeners(with: .ssl, .saslSSL).isEmpty
            || draft.settings.contains { $0.name.hasPrefix("myelin.") && $0.protectsAccess }
        for store in ["ssl.keystore", "ssl.truststore"] {
            for part in ["location", "type", "password"] {
                for setting in draft.take(where: { $0.followsKafka && $0.isForm(of: "\(store).\(part)") }) {
                    if !usesTLS {
                        draft.ignore(setting, unused, isWarning: true)
                    } else if part == "password" {
                        draft.ignore(setting, "a PEM file has no password, and that of a key is ssl.key.password")
                    } else if let advice = advice(on: store, setting.value) {
                        draft.refuse(setting, advice)
                    } else {
                        draft.add(setting)
                    }
                }
            }
        }
    }

    private static func advice(on store: String, _ value: String) -> String? {
        let format = value.split(separator: ".").last?.lowercased() ?? ""
        guard ["jks", "pkcs12", "p12", "pfx", "keystore", "truststore"].contains(format) else { return nil }
        let conversion =
            store == "ssl.truststore"
            ? "'keytool -list -rfc -keystore FILE > trust.pem'"
            : "'openssl pkcs12 -in FILE -nodes -out node.pem' (a JKS file first with 'keytool -importkeystore')"
        return "Myelin reads PEM, not JKS or PKCS12. Convert the store with \(conversion), and set \(store).type=PEM."
    }
}
