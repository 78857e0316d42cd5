// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity

extension BrokerSettings {
    /// `ssl.principal.mapping.rules`, for names in the spelling of `myelin.ssl.principal.spelling`.
    public var principalMapping: PrincipalMapping {
        var mapping = self[.principalMapping]
        mapping.spelling = self[.principalSpelling]
        return mapping
    }
}

extension CertificateName.Spelling: SettingReadable {
    public static func read(_ text: String?) -> Self? { text.flatMap(Self.init) }
}
