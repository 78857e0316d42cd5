// SPDX-License-Identifier: Apache-2.0

import Foundation
import PortalAPI
import Tenancy
import Text

/// A folder with the settings of applications, which is also the only place that has their passwords.
///
/// Other containers read it as other users, so the folder's own mode decides who may: its files are readable for all.
struct KeyFolder: Sendable {
    /// What a later start reads from `NAME.json`.
    private struct Saved: Decodable {
        let clientConfig: [String: String]
        let number: Int
        let issuedAt: Moment
    }

    private let path: String

    /// Checks that the folder can be written or made, and changes nothing.
    init(_ path: String) throws {
        guard !path.isEmpty else { throw Failure.usage("--keys needs the name of a folder") }
        let absolute = URL(filePath: path).standardizedFileURL.path
        var present = absolute
        while access(present, F_OK) != 0, errno == ENOENT { present = parentFolder(of: present) }
        guard access(present + "/", W_OK | X_OK) == 0 else {
            throw Failure.usage(
                "the keys cannot be written to \(path): \(systemText(errno))",
                advice: ["Name a folder that the user with the id \(getuid()) may write to."])
        }
        self.path = absolute
    }

    /// Writes an application's settings. It gets a new key, unless the folder has one that the portal still lists.
    /// An application with a declared identity gets no key.
    func provide(for application: ApplicationName, hasIdentity: Bool, from portal: PortalSession, hasRegistry: Bool)
        async throws
    {
        let (key, issuedAt) =
            try await hasIdentity
            ? (identitySettings(of: "\(application)", at: portal), nil) : key(of: "\(application)", at: portal)
        // The portal leaves out a registry that is slow to answer.
        guard key.registryConfig != nil || !hasRegistry else {
            throw Failure("the settings of \(application) are incomplete, because the schema registry does not answer")
        }
        try write(key, issuedAt: issuedAt)
    }

    private func identitySettings(of name: String, at portal: PortalSession) async throws -> ApplicationKey {
        let number = try await portal.list(IdentityEndpoints.list, name).first?.number
        return try await portal.call(
            PortalCall(ApplicationEndpoints.applicationSettings, name, query: ["identity": number.map(String.init)]))
    }

    private func key(of name: String, at portal: PortalSession) async throws -> (ApplicationKey, issuedAt: Moment?) {
        func issued() async throws -> [KeyEntry] {
            try await portal.call(PortalCall(ApplicationEndpoints.application, name)).keys
        }
        // The number alone would also match a key from a node whose data is gone.
        if let saved = saved(name), let password = saved.clientConfig["sasl.password"],
            try await issued().contains(where: { $0.number == saved.number && $0.issuedAt == saved.issuedAt })
        {
            // The addresses may have changed.
            let settings = try await portal.call(PortalCall(ApplicationEndpoints.applicationSettings, name))
            return (settings.with(password: password, number: saved.number), saved.issuedAt)
        }
        let key = try await portal.call(PortalCall(ApplicationEndpoints.rotateKey, name))
        return (key, try await issued().first { $0.number == key.number }?.issuedAt)
    }

    /// Nil also if the file is damaged.
    private func saved(_ name: String) -> Saved? {
        FileManager.default.contents(atPath: "\(path)/\(name).json").flatMap {
            try? JSONDecoder().decode(Saved.self, from: $0)
        }
    }

    private func write(_ key: ApplicationKey, issuedAt: Moment?) throws {
        try write(key, issuedAt: issuedAt, to: path)
        for listener in key.listeners ?? [] {
            let folder = "\(path)/\(listener.name.lowercased())"
            // The owner of a folder that is open to all must be able to empty it.
            let mode = try FileManager.default.attributesOfItem(atPath: path + "/").filter {
                $0.key == .posixPermissions
            }
            try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true, attributes: mode)
            try write(key.through(listener), issuedAt: issuedAt, to: folder)
        }
    }

    private func write(_ key: ApplicationKey, issuedAt: Moment?, to folder: String) throws {
        let base = "\(folder)/\(key.name)"
        let authority = key.clientConfig["ssl.ca.pem"]
        var files = [
            "json": try JSONValue(parsing: key.json()).adding(["issuedAt": .optional(issuedAt?.text)]).json + "\n",
            "properties": ClientSettings(key.clientConfig.merging(key.javaRegistryConfig) { $1 }).text(as: .properties),
            "conf": ClientSettings(key.clientConfig).text(as: .librdkafka, authorityPath: "\(base).ca.pem"),
        ]
        files["ca.pem"] = authority
        if let program = key.programSettings { files[program.fileName] = program.text }
        for (ending, text) in files {
            let file = "\(base).\(ending)"
            try WholeFile.write(text, to: file)
            // The server's umask would take these bits from a new file.
            try FileManager.default.setAttributes([.posixPermissions: 0o644], ofItemAtPath: file)
        }
    }
}

extension ApplicationKey {
    /// Java's serializers read these from the settings of their client.
    fileprivate var javaRegistryConfig: [String: String] {
        guard var config = registryConfig else { return [:] }
        let url = config.removeValue(forKey: "url")
        if identity == nil {
            config["basic.auth.credentials.source"] = "USER_INFO"
        } else {
            config = ClientLogin(in: clientConfig)?.registrySettings(forJava: true) ?? [:]
        }
        config["schema.registry.url"] = url
        return config
    }

    /// These settings, which lack the password, as the portal gave them when it issued the key.
    fileprivate func with(password: String, number: Int) -> Self {
        var key = self
        key.number = number
        key.clientConfig["sasl.password"] = password
        key.registryConfig?["basic.auth.user.info"] = "\(name):\(password)"
        key.programSettings?.text.replace("\"\(ProgramSettings.passwordPlaceholder)\"", with: "\"\(password)\"")
        key.programSettings?.text.replace(
            "=\(name):\(ProgramSettings.passwordPlaceholder)", with: "=\(name):\(password)")
        return key
    }

    /// These settings with the addresses of one listener only.
    fileprivate func through(_ listener: ListenerAddresses) -> Self {
        var key = self
        key.listeners = nil
        key.registryConfig?["url"] = listener.registryURL
        key.httpUrl = listener.registryURL
        if let all = registryConfig?["url"], let own = listener.registryURL {
            key.eventsUrl?.replace(all, with: own)
            key.programSettings?.text.replace("url=\(all)\n", with: "url=\(own)\n")
        }
        if let all = key.clientConfig.updateValue(listener.bootstrapServers, forKey: "bootstrap.servers") {
            key.programSettings?.text.replace(all, with: listener.bootstrapServers)
        }
        return key
    }
}
