// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
package import Kerberos
package import NodeRuntime
internal import Primitives
package import Settings
package import Shard
internal import Transport

/// Verifies the Kerberos tickets of a broker's clients, away from the shards.
package struct KerberosLogins: Sendable {
    fileprivate let acceptor: KerberosAcceptor
    fileprivate let shards: ShardSet
    fileprivate let log: EventLog

    package init(_ acceptor: KerberosAcceptor, shards: ShardSet, log: EventLog) {
        self.acceptor = acceptor
        self.shards = shards
        self.log = log
    }
}

extension KerberosAcceptor {
    /// Nil if no listener offers GSSAPI. It blocks while it reads the keytab, and changes no file.
    ///
    /// The replay cache is in the data folder, which is writable wherever a broker runs and outlasts a restart.
    package static func of(_ settings: BrokerSettings, dataDirectory: String) throws(KerberosFault) -> KerberosAcceptor?
    {
        let protocols = settings[.listeners].addresses.compactMap { settings[.listenerProtocols][$0.name] }
        guard protocols.flatMap(settings.mechanisms).contains(.gssapi) else { return nil }
        func fault(_ cause: String) -> KerberosFault {
            KerberosFault(.kerberosUnavailable, "GSSAPI is enabled, but \(cause)")
        }
        guard let keytab = settings[.kerberosKeytab] else {
            throw fault("no keytab is named: set myelin.sasl.kerberos.keytab, or keyTab of Krb5LoginModule")
        }
        guard settings[.kerberosPrincipal] != nil || !settings[.kerberosServiceName].isEmpty else {
            throw fault("sasl.kerberos.service.name is empty")
        }
        do throws(KerberosFault) {
            return try KerberosAcceptor(
                keytabPath: keytab, principal: settings[.kerberosPrincipal], service: settings[.kerberosServiceName],
                rules: settings[.kerberosNameRules], replayCachePath: "\(dataDirectory)/kerberos.rcache")
        } catch {
            let principal = settings[.kerberosPrincipal] ?? "\(settings[.kerberosServiceName])/HOST"
            throw fault("its settings do not work (keytab \(keytab), principal \(principal)): \(error)")
        }
    }
}

extension LoginHandler {
    /// Handles one message of GSSAPI. The session ends with the ticket.
    ///
    /// - Parameter ticket: Nil for the first message, which has the ticket.
    func authenticate(
        _ message: [UInt8], after ticket: AcceptedTicket?, on connection: KafkaConnection,
        then answer: @escaping ([UInt8]?) -> Void
    ) {
        guard let kerberos = KafkaService.of(shard).shared.kerberos else {
            return proceed(.init(step: .refused(user: nil, .kerberosUnavailable)), .gssapi, connection, answer)
        }
        if var ticket {
            do throws(KerberosFault) { try ticket.receive(message) } catch {
                return refuse(ticket.principal, error, connection, answer)
            }
            return proceed(with: ticket, connection, answer)
        }
        connection.login.exchange = .checking
        let (index, shards) = (shard.index, kerberos.shards)
        let carried = LoopConfined((connection, answer), home: index)
        let isTaken = kerberos.acceptor.accept(message) { result in
            shards.loops[index].execute {
                let handler = LoginHandler(shard: shards[index])
                let (connection, answer) = carried.value(on: handler.shard)
                switch result {
                case .success(let ticket): handler.proceed(with: ticket, connection, answer)
                case .failure(let fault): handler.refuse(nil, fault, connection, answer)
                }
            }
        }
        if !isTaken { connection.reject(.tooManyLogins) }
    }

    private func proceed(
        with ticket: AcceptedTicket, _ connection: KafkaConnection, _ answer: @escaping ([UInt8]?) -> Void
    ) {
        if let challenge = ticket.challenge {
            connection.login.exchange = .kerberos(ticket)
            return proceed(.init(step: .challenge(challenge)), .gssapi, connection, answer)
        }
        var checked = LoginWorker.Answer(step: .authenticated(.user(ticket.user ?? ticket.principal), message: []))
        checked.external = ExternalLogin(ExternalIdentity(.kerberos, subject: ticket.principal))
        checked.expiresAt = shard.wallClock.advanced(byMilliseconds: ticket.lifetimeMilliseconds)
        checked.needsBinding = ticket.user == nil
        proceed(checked, .gssapi, connection, answer)
    }

    /// The library's own words go to the log, because the audit's cause does not say which key or principal is wrong.
    private func refuse(
        _ principal: String?, _ fault: KerberosFault, _ connection: KafkaConnection,
        _ answer: @escaping ([UInt8]?) -> Void
    ) {
        KafkaService.of(shard).shared.kerberos?.log.warning(
            "a Kerberos login from \(connection.client.host) is refused: \(fault)",
            limitedBy: "kerberos \(fault.refusal.rawValue)")
        proceed(.init(step: .refused(user: principal, fault.refusal)), .gssapi, connection, answer)
    }
}
