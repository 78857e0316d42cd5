// SPDX-License-Identifier: Apache-2.0

public import Settings
public import Transport

extension TLSContext {
    /// The TLS context of the metrics and health port; nil unless `myelin.admin.tls` is set.
    public static func ofAdminPort(_ settings: BrokerSettings) throws(TLSFault) -> TLSContext? {
        guard settings[.adminEncrypted] else { return nil }
        var files = TLSSettings(settings)
        guard files.certificatePath != nil else { throw .noOwnCertificate }
        files.clientCertificates = files.trustPath == nil ? .none : .requested
        return try TLSContext(files)
    }
}
