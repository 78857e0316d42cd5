// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import ConnectModel
import PortalAPI
import Tenancy

extension DeclaredConnect {
    struct Worker {
        let tenant: String
        /// Nil leaves a member as it is, and an empty text removes it.
        let registration: WorkerRegistration
        let password: SecretSource?
        let place: String

        init(_ value: FileValue) throws {
            let kind = "a worker"
            let fields = try value.fields(
                kind,
                [
                    "tenant", "url", "user", "password", "ca", "application", "region", "bootstrapServers",
                    "registryUrl", "accept",
                ])
            func text(_ name: String) throws -> String? { try fields[name]?.optionalText(name) }
            // The portal stores addresses without a slash at the end.
            func base(_ url: String) -> String { String(url.reversed().drop { $0 == "/" }.reversed()) }

            tenant = try value.required("tenant", of: kind, in: fields)
            registration = try WorkerRegistration(
                url: base(value.required("url", of: kind, in: fields)), user: text("user"),
                ca: fields["ca"].map { $0.isNull ? "" : try $0.lines("ca") }, application: text("application"),
                region: text("region"), bootstrapServers: text("bootstrapServers"),
                registryUrl: text("registryUrl").map(base), accept: fields["accept"]?.lossNames())
            password = try fields["password"].map { try SecretSource($0, "password") }
            place = value.place
        }
    }

    struct Connector {
        let name: ApplicationName
        /// All its settings but the secrets, which an export gives as the portal shows them.
        let config: [String: String]
        let secrets: [String: SecretSource]
        let format, keyFormat: ConnectorFormat?
        let isMasked: Bool?
        let purpose: String?
        let acceptedLosses: [String]
        let place: String

        init(_ value: FileValue) throws {
            let (text, fields) = try value.item(
                "a connector", ["config", "secrets", "format", "keyFormat", "masked", "purpose", "accept"])
            guard let name = ApplicationName(text) else {
                throw value.wrong("connector '\(text)' lacks its tenant", advice: "Write it as payments.\(text).")
            }
            let config = try fields["config"]?.connectorSettings() ?? [:]
            guard config[ConnectorPolicy.classSetting] != nil else {
                throw value.wrong("the 'config' of a connector lacks '\(ConnectorPolicy.classSetting)'")
            }
            let secrets = try (fields["secrets"]?.pairs("secrets") ?? []).map { ($0, try SecretSource($1, $0)) }
            self.name = name
            self.config = config
            self.secrets = Dictionary(secrets) { $1 }
            format = try fields["format"]?.word("format")
            keyFormat = try fields["keyFormat"]?.word("keyFormat")
            isMasked = try fields["masked"]?.flag("masked")
            purpose = try fields["purpose"]?.text("purpose")
            acceptedLosses = try fields["accept"]?.lossNames() ?? []
            place = value.place
            try refuseInConfig(ConnectorSecrets(of: config).names)
        }

        /// A secret cannot be compared, so a new one in `config` would be passed over in silence.
        func refuseInConfig(_ secretNames: [String]) throws {
            for setting in secretNames {
                guard let value = config[setting], !value.isEmpty, !value.contains(ConnectorSecrets.hidden),
                    ConnectorSecrets(of: [setting: value], declared: [setting]).names == [setting]
                else { continue }
                throw Failure.usage(
                    "\(place): '\(setting)' has a secret, which does not belong in 'config'",
                    advice: ["Move it: secrets: {\(setting): {env: NAME}}"])
            }
        }
    }
}

extension FileValue {
    fileprivate func lossNames() throws -> [String] { try list("accept").map { try $0.text("accept") } }

    /// A mapping of a connector's settings, in which a list stands for its items with commas between them.
    func connectorSettings() throws -> [String: String] {
        let settings = try pairs("config").map { name, value in
            (name, try value.list(name).map { try $0.lines(name) }.joined(separator: ","))
        }
        return Dictionary(settings) { $1 }
    }
}
