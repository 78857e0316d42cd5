// SPDX-License-Identifier: Apache-2.0

import ServiceSettings
import Settings

/// Fills in what Kafka and the start scripts of its images conclude about listeners.
enum KafkaListeners {
    fileprivate static let protocolMap = "listener.security.protocol.map"

    static func complete(_ draft: inout SettingsDraft, in dialect: KafkaDialect?) {
        translateHostsAndPorts(&draft)
        deriveFromAdvertised(&draft, in: dialect)
        if let listeners = draft["listeners"], listeners.form.isKafkas {
            draft.take { $0.form == .image && $0.name == "advertised.listeners" }
            // The image confluent-local has this entry by default.
            if draft[protocolMap] == nil, listeners.addresses.contains(where: { $0.name == "PLAINTEXT_HOST" }) {
                draft.add(listeners.implying(protocolMap, draft.text(of: protocolMap) + ",PLAINTEXT_HOST:PLAINTEXT"))
            }
        }
        restoreListenerNames(&draft)
        for name in draft.controllerListeners {
            for setting in draft.take(where: { $0.followsKafka && $0.belongs(to: name) }) {
                draft.ignore(setting, "controllers have no Kafka listener, and myelin.rpc.tls protects their RPC port")
            }
        }
        // Myelin advertises a sole listener under any name, which must not promise a protection that it lacks.
        guard let advertised = draft["advertised.listeners"], advertised.form.isKafkas else { return }
        let served = draft.listenerNames + draft.controllerListeners
        for name in advertised.addresses.map(\.name) where draft.isProtected(name) && !served.contains(name) {
            draft.refuse(advertised, "\(name) is not in listeners. Add it there.")
        }
    }

    /// Kafka has no RPC port and no portal, so settings that protect all of Kafka would leave these two open.
    static func guardOwnPorts(_ draft: inout SettingsDraft, of role: SettingsInput.Role) {
        let listeners = role == .standalone ? draft.clientListeners : draft.listenerNames + draft.controllerListeners
        let names =
            ["authorizer.class.name"]
            + (listeners.contains(where: draft.isProtected) ? ["listeners", protocolMap] : [])
        guard let cause = names.compactMap({ draft[$0] }).first(where: \.form.isKafkas) else { return }
        if role == .standalone, draft["myelin.portal.host"]?.form == .image {
            draft.take { $0.name == "myelin.portal.host" }
            draft.notes.remark(
                cause.message("access is protected, so the portal listens on 127.0.0.1 until myelin.portal.host is set")
            )
        }
        guard draft["myelin.rpc.tls"] == nil else { return }
        switch role {
        case .standalone:
            draft.notes.rpcHost = "127.0.0.1"
            draft.take { $0.name == "myelin.rpc.advertised.host" }
            draft.notes.remark(
                cause.message("access is protected, so the RPC port listens on 127.0.0.1 until myelin.rpc.tls is set"))
        case .clusterNode:
            draft.refuse(
                cause,
                "it would leave the RPC port open, which Myelin's nodes use among themselves. "
                    + "Set myelin.rpc.tls to required.")
        case .service: break
        }
    }

    /// Before Kafka 3.0, four settings described one plaintext listener.
    private static func translateHostsAndPorts(_ draft: inout SettingsDraft) {
        let bound = draft.take { ["host.name", "port"].contains($0.name) }
        let advertised = draft.take { ["advertised.host.name", "advertised.port"].contains($0.name) }
        func isListed(_ name: String) -> Bool { draft[name].map { $0.form != .image } ?? false }
        let hasAdvertised = isListed("advertised.listeners")
        let hasListeners = isListed("listeners")
        // Applications use KAFKA_PORT too, and a developer's shell must not open a node to the network by it.
        let isForClients =
            advertised.isEmpty && bound.allSatisfy { $0.form == .kafkaVariable }
            && !draft.settings.contains { $0.form.isKafkas && ["zookeeper.connect", "node.id"].contains($0.name) }
        let first = hasListeners ? draft["listeners"]?.addresses.first : nil
        let isSolePlaintext = !hasListeners || draft.clientListeners == ["PLAINTEXT"]

        func translate(_ own: [GivenSetting], to name: String, using all: [GivenSetting], unless reason: String?) {
            guard let cause = own.first else { return }
            if let reason {
                for setting in own { draft.ignore(setting, reason) }
                return
            }
            let host = all.first { $0.name.hasSuffix("host.name") }?.value ?? ""
            let port = all.first { $0.name.hasSuffix("port") }?.value ?? "\(first?.port ?? 9092)"
            let isIPv6 = host.count { $0 == ":" } > 1 && !host.hasPrefix("[")
            draft.add(cause.implying(name, "PLAINTEXT://\(isIPv6 ? "[\(host)]" : host):\(port)"))
            draft.translated += own
        }
        let replaced = "listeners and advertised.listeners take its place"
        let alone = isForClients ? "it is taken for a client's. Set KAFKA_LISTENERS." : nil
        translate(bound, to: "listeners", using: bound, unless: hasListeners || hasAdvertised ? replaced : alone)
        translate(
            advertised, to: "advertised.listeners", using: advertised + bound,
            unless: hasAdvertised || !isSolePlaintext ? replaced : nil)
        if let cause = advertised.first, !hasAdvertised, !isListed("listeners") {
            draft.add(cause.implying("listeners", "PLAINTEXT://:9092"))
        }
    }

    /// Apache's and Confluent's images listen on every address at the advertised ports.
    private static func deriveFromAdvertised(_ draft: inout SettingsDraft, in dialect: KafkaDialect?) {
        guard let advertised = draft["advertised.listeners"], advertised.form.isKafkas, !advertised.addresses.isEmpty,
            draft["listeners"]?.form ?? .image == .image
        else { return }
        // Kafka itself and Bitnami's image keep the default listener, whose port a container may publish as another.
        let keepsDefault =
            (dialect == .bitnami || advertised.form == .properties) && advertised.addresses.map(\.name) == ["PLAINTEXT"]
        let listeners = advertised.addresses.map { "\($0.name)://:\(keepsDefault ? 9092 : $0.port)" }
        draft.add(advertised.implying("listeners", listeners.joined(separator: ",")))
    }

    /// The underscore of a listener such as `SASL_SSL` has become a dot in the name of its variable's setting.
    private static func restoreListenerNames(_ draft: inout SettingsDraft) {
        let names = (draft.listenerNames + draft.controllerListeners).sorted { $0.count > $1.count }
        for prefix in names.map({ "listener.name.\($0.lowercased())." }) {
            let dotted = prefix.replacing("_", with: ".")
            for (index, setting) in draft.settings.enumerated() where setting.followsKafka {
                guard [prefix, dotted].contains(where: setting.name.lowercased().hasPrefix) else { continue }
                let rest = setting.name.dropFirst(prefix.count)
                // With the listeners A and A_SSL, listener.name.a.ssl.client.auth belongs to A.
                let lastWord = dotted.split(separator: ".").last ?? ""
                guard !KafkaSettings.names.contains("\(lastWord).\(rest)") else { continue }
                draft.settings[index].name = prefix + rest
            }
        }
    }
}

extension GivenSetting {
    /// Empty if the value is malformed, which the check of all values reports.
    fileprivate var addresses: [ListenerAddress] { ListenerAddresses.read(value)?.addresses ?? [] }
}

extension SettingsDraft {
    /// The unchecked value in effect.
    func text(of name: String) -> String { self[name]?.value ?? SettingsTable.node[name]?.defaultValue ?? "" }

    /// The names of the listeners that clients use with one of these protocols.
    func clientListeners(with protocols: BrokerListener.SecurityProtocol...) -> [String] {
        clientListeners.filter { securityProtocol(of: $0).map { protocols.contains($0) } ?? false }
    }

    fileprivate var listenerNames: [String] {
        ListenerAddresses.read(text(of: "listeners"))?.addresses.map(\.name) ?? []
    }
    fileprivate var controllerListeners: [String] {
        // Bitnami's image has this default.
        let usual = self["listeners"]?.form.isKafkas == true ? "CONTROLLER" : ""
        return .split(self["controller.listener.names"]?.value.uppercased() ?? usual)
    }
    fileprivate var clientListeners: [String] { listenerNames.filter { !controllerListeners.contains($0) } }

    fileprivate func isProtected(_ listener: String) -> Bool {
        securityProtocol(of: listener) ?? .plaintext != .plaintext
    }

    private func securityProtocol(of listener: String) -> BrokerListener.SecurityProtocol? {
        ListenerProtocols.read(text(of: KafkaListeners.protocolMap))?[listener]
    }
}
