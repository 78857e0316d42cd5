// SPDX-License-Identifier: Apache-2.0

import Settings

/// Turns the Kerberos settings that Kafka has for each listener, and its `Krb5LoginModule`, into settings of the
/// broker.
struct KafkaKerberos {
    private static let names = [BrokerSetting.kerberosServiceName.name, BrokerSetting.kerberosNameRules.name]
    private static let keytab = BrokerSetting.kerberosKeytab.name
    private static let principal = BrokerSetting.kerberosPrincipal.name

    private let listeners: [String]
    /// The settings that name one of `listeners`.
    private var own: [GivenSetting] = []

    /// - Parameter listeners: The listeners with SASL.
    init(listeners: [String], takenFrom draft: inout SettingsDraft) {
        self.listeners = listeners
        for setting in draft.take(where: { !Self.names.contains($0.name) && Self.names.contains(where: $0.isForm) }) {
            if listeners.contains(where: setting.belongs) {
                own.append(setting)
            } else {
                draft.ignore(setting, "it belongs to no listener with SASL")
            }
        }
    }

    /// - Parameter texts: The forms of `sasl.jaas.config`.
    func apply(_ texts: [GivenSetting], file: GivenSetting?, to draft: inout SettingsDraft) {
        guard draft.text(of: BrokerSetting.saslMechanisms.name).contains("GSSAPI") else {
            for setting in own { draft.ignore(setting, "GSSAPI is not in sasl.enabled.mechanisms") }
            return
        }
        for name in Self.names { unite(name, in: &draft) }
        guard draft[Self.keytab] == nil else { return }
        let logins = listeners.compactMap { listener in
            Self.login(of: listener, in: texts.filter { $0.belongs(to: listener) })
                ?? Self.login(
                    of: listener, in: [file].compactMap(\.self) + texts.filter { $0.name == "sasl.jaas.config" })
        }
        guard let (text, module) = logins.first else { return }
        guard Set(logins.map { [$0.module["keyTab"], $0.module["principal"]] }).count == 1 else {
            return draft.refuse(
                text,
                "the listeners have different keytabs or principals. Put all keys into one keytab, and name it in "
                    + "\(Self.keytab).")
        }
        guard let path = module["keyTab"], !path.isEmpty else {
            return draft.refuse(
                text, "Krb5LoginModule needs the option keyTab, because a broker accepts tickets with it.")
        }
        draft.translated += logins.map(\.text)
        draft.add(text.implying(Self.keytab, path))
        if let name = module["principal"], name != "*", draft[Self.principal] == nil {
            draft.add(text.implying(Self.principal, name))
        }
    }

    private func unite(_ name: String, in draft: inout SettingsDraft) {
        let forms = own.filter { $0.isForm(of: name) }
        guard let first = forms.first else { return }
        let values = listeners.map { listener in forms.first { $0.belongs(to: listener) }?.value ?? draft.text(of: name)
        }
        guard Set(values).count == 1 else {
            return draft.refuse(first, "Myelin has one value for all listeners. Set only \(name).")
        }
        for common in draft.take(where: { $0.name == name }) {
            draft.ignore(common, "every SASL listener has a value of its own")
        }
        draft.translated += forms
        draft.add(first.implying(name, first.value))
    }

    private static func login(of listener: String, in texts: [GivenSetting]) -> (
        text: GivenSetting, module: JAASModule
    )? {
        texts.lazy.compactMap { text in
            JAASModule.inUse(among: JAASModule.all(in: text.value) ?? [], by: listener).first(where: \.isKerberos)
                .map { (text, $0) }
        }.first
    }
}
