// SPDX-License-Identifier: Apache-2.0

import Foundation
import Primitives
import Yams

/// The saved connection settings for one cluster.
package struct Profile: Equatable, Sendable {
    package var name: String
    /// `host`, `host:port` or `[v6]:port`, or a comma-separated list of them.
    package var cluster: String
    package var login: Login
    /// Address of its portal, `http://host:port`.
    package var portal: String?
    /// The token for the portal.
    package var token: String?
    /// The PEM file of the authorities to trust for the portal; nil means the system's.
    package var portalCA: String?
    /// Set by a portal login that has made the profile, and has found no node at the default address.
    package var isPortalOnly = false

    /// False while `cluster` is only the default that a portal login has filled in.
    var namesCluster: Bool { !isPortalOnly || cluster != NodeAddress.builtIn || login != Login() }

    package init(name: String, cluster: String, login: Login = Login()) {
        self.name = name
        self.cluster = cluster
        self.login = login
    }
}

extension Profile: Codable {
    private enum CodingKeys: String, CodingKey { case name, cluster, portal, token, portalCA, portalOnly }

    package init(from decoder: any Decoder) throws {
        let container = try decoder.container(keyedBy: CodingKeys.self)
        self.init(
            name: try container.decode(String.self, forKey: .name),
            cluster: try container.decode(String.self, forKey: .cluster), login: try Login(from: decoder))
        portal = try container.decodeIfPresent(String.self, forKey: .portal)
        token = try container.decodeIfPresent(String.self, forKey: .token)
        portalCA = try container.decodeIfPresent(String.self, forKey: .portalCA)
        isPortalOnly = try container.decodeIfPresent(Bool.self, forKey: .portalOnly) ?? false
    }

    package func encode(to encoder: any Encoder) throws {
        var container = encoder.container(keyedBy: CodingKeys.self)
        try container.encode(name, forKey: .name)
        try container.encode(cluster, forKey: .cluster)
        try login.encode(to: encoder)
        try container.encodeIfPresent(portal, forKey: .portal)
        try container.encodeIfPresent(token, forKey: .token)
        try container.encodeIfPresent(portalCA, forKey: .portalCA)
        if isPortalOnly { try container.encode(true, forKey: .portalOnly) }
    }
}

/// The tool's own settings: `~/.config/myelin/config.yaml`, or below `XDG_CONFIG_HOME`.
package struct ProfileFile: Equatable, Sendable {
    /// The profile that is used by default.
    package var current: String?
    /// In the order they were added; names are unique.
    package var profiles: [Profile]

    package init(current: String? = nil, profiles: [Profile] = []) {
        self.current = current
        self.profiles = profiles
    }

    package subscript(name: String) -> Profile? { profiles.first { $0.name == name } }

    /// Adds a profile, or replaces the one of that name.
    package mutating func put(_ profile: Profile) {
        if let index = profiles.firstIndex(where: { $0.name == profile.name }) {
            profiles[index] = profile
        } else {
            profiles.append(profile)
        }
    }

    /// Forgets a profile; it is then not the current one either.
    package mutating func remove(_ name: String) {
        profiles.removeAll { $0.name == name }
        if current == name { current = nil }
    }

    /// The failure for an unknown profile name.
    func unknown(_ name: String) -> Failure {
        let names = profiles.map(\.name)
        let nearest = Spelling.nearest(to: name, among: names)
        return .usage(
            "there is no profile '\(name)'",
            advice: [
                nearest.map { "Did you mean '\($0)'?" }
                    ?? (names.isEmpty ? "There is none at all." : "There are: \(names.joined(separator: ", "))."),
                "Add one with: myelin config profile add \(name) HOST:PORT",
            ])
    }

    package static func path(environment: [String: String]) -> String {
        if let folder = environment["XDG_CONFIG_HOME"], folder.hasPrefix("/") { return folder + "/myelin/config.yaml" }
        return (environment["HOME"] ?? NSHomeDirectory()) + "/.config/myelin/config.yaml"
    }

    /// The file's content; an absent file has no profiles.
    package static func load(from path: String) throws -> ProfileFile {
        guard FileManager.default.fileExists(atPath: path) else { return ProfileFile() }
        do {
            let document = try TextFile(path: path).yaml()
            return try document.map { try YAMLDecoder().decode(ProfileFile.self, from: $0) } ?? ProfileFile()
        } catch {
            throw Failure(
                error is InputError ? "\(error)" : "\(path) cannot be read: \(reason(error))",
                advice: ["Correct it, or move it away and add the profiles again."])
        }
    }

    /// Whether users other than the owner have any access to the file.
    static func isOpenToOthers(_ path: String) -> Bool {
        let mode = try? FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? Int
        return (mode ?? 0) & 0o077 != 0
    }

    /// Writes the whole file or nothing, readable by its owner only.
    package func save(to path: String) throws {
        try WholeFile.write(YAMLEncoder().encode(self), to: path)
    }
}

extension ProfileFile: Codable {
    private enum CodingKeys: String, CodingKey { case current, profiles }

    package init(from decoder: any Decoder) throws {
        let container = try decoder.container(keyedBy: CodingKeys.self)
        current = try container.decodeIfPresent(String.self, forKey: .current)
        profiles = try container.decodeIfPresent([Profile].self, forKey: .profiles) ?? []
    }
}

/// What an error of Foundation or Yams says, in one line.
package func reason(_ error: any Error) -> String {
    let text =
        switch error {
        case let error as CocoaError: error.underlying.map { systemText(Int32($0.code)) } ?? error.localizedDescription
        case DecodingError.keyNotFound(let key, _): "'\(key.stringValue)' is missing"
        case DecodingError.dataCorrupted(let context): context.debugDescription
        case DecodingError.typeMismatch(_, let context): context.debugDescription
        default: "\(error)"
        }
    return text.split(separator: "\n").joined(separator: "; ")
}

extension CocoaError {
    fileprivate var underlying: NSError? { userInfo[NSUnderlyingErrorKey] as? NSError }
}
