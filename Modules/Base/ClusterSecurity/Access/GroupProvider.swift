// SPDX-License-Identifier: Apache-2.0

/// The identity provider whose groups some ACLs and roles mean.
public struct GroupProvider: Hashable, Sendable, Codable, CustomStringConvertible {
    /// A broker's request to record the provider of a `Principal.groupPrefix`.
    public struct Change: Hashable, Sendable, Codable {
        public let prefix: String
        /// It applies only while this is what the cluster has recorded.
        public let former: GroupProvider?
        public let provider: GroupProvider
        /// Whether the provider is another one, so that it applies only while no ACL or role has the prefix.
        public let isReplacement: Bool

        public init(of prefix: String, from former: GroupProvider?, to provider: GroupProvider, isReplacement: Bool) {
            (self.prefix, self.former, self.provider, self.isReplacement) = (prefix, former, provider, isReplacement)
        }

        public func applies(to security: SecurityImage) -> Bool {
            security.groupProviders[prefix] == former && !(isReplacement && security.groupPrefixes.contains(prefix))
        }
    }

    /// The `iss` claim of its tokens; nil if the brokers take any.
    public let issuer: String?
    public let keysURL: String

    public init(issuer: String?, keysURL: String) { (self.issuer, self.keysURL) = (issuer, keysURL) }

    public var description: String { issuer ?? keysURL }

    /// Without an expected `iss`, only the keys tell one provider from another.
    public func isSame(as other: GroupProvider) -> Bool {
        issuer == nil || other.issuer == nil ? keysURL == other.keysURL : issuer == other.issuer
    }
}
