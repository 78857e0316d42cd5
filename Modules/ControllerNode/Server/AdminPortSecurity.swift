// SPDX-License-Identifier: Apache-2.0

public import Settings
public import Transport

extension TLSContext {
    /// What the port for metrics and health proves itself by; nil where it speaks plaintext: `myelin.admin.tls`.
    public static func ofAdminPort(_ settings: BrokerSettings) throws(TLSFault) -> TLSContext? {
        guard settings[.adminEncrypted] else { return nil }
        var files = TLSSettings(settings)
        guard files.certificatePath != nil else { throw .noOwnCertificate }
        files.clientCertificates = files.trustPath == nil ? .none : .requested
        return try TLSContext(files)
    }
}
