// SPDX-License-Identifier: Apache-2.0

extension BrokerSettings {
    /// These settings with the protection that a cluster node's certificate and logins call for. A value that the
    /// operator has given stays.
    ///
    /// No file is read, so a wrong or missing certificate stops the node instead of leaving it open.
    /// - SeeAlso: docs/contributing/decisions/0048-remembered-security.md
    package var withSecureDefaults: BrokerSettings {
        var result = self
        if asSeen(by: .rpc)[.tlsCertificatePath] != nil { result.setDefault(.rpcEncryption, to: "required") }
        let isEncrypted = result[.rpcEncryption] == .required
        if isEncrypted { result.setDefault(.adminEncrypted, to: "true") }
        let hasLogins = self[.listeners].addresses.contains { demandsLogin(on: $0.name) }
        if isEncrypted || hasLogins { result.setDefault(.authorizer, to: "StandardAuthorizer") }
        return result
    }

    private mutating func setDefault(_ setting: BrokerSetting, to value: String) {
        if sources[setting.name] == nil { sources[setting.name] = [SettingSource(origin: .builtIn, value: value)] }
    }
}
