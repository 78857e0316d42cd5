// SPDX-License-Identifier: Apache-2.0

internal import ControllerNode
internal import Settings
internal import Transport

extension KafkaListener {
    /// What the listener proves itself by; nil where bytes go as they are.
    func tls(_ settings: BrokerSettings, log: EventLog) throws(StartFailure) -> TLSContext? {
        guard securityProtocol.isEncrypted else { return nil }
        var files = TLSSettings(settings)
        // Clients that log in are asked for no certificate, as in Kafka.
        if securityProtocol.demandsLogin { files.clientCertificates = .none }
        do throws(TLSFault) {
            guard files.certificatePath != nil else { throw .noOwnCertificate }
            return try TLSContext(files) { [name] event in event.write(to: log, of: name) }
        } catch {
            throw .tls(listener: name, error)
        }
    }
}
