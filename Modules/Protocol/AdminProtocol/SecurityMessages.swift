// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import WireProtocol

extension Admin {
    public static let securityDescribe =
        UnaryMethod<SecurityDescribeRequest, SecurityDescribeResponse>(0x0179, "SecurityDescribe")
    public static let securityLower =
        UnaryMethod<SecurityLowerRequest, SecurityLowerResponse>(0x017a, "SecurityLower", isMutating: true)
    public static let certificateRevoke =
        UnaryMethod<CertificateRevokeRequest, CertificateRevokeResponse>(0x017b, "CertificateRevoke", isMutating: true)

    /// What the cluster remembers of one safeguard, for the nodes of one role.
    public struct SafeguardInfo: Message {
        /// `rpc-tls`, `listener-tls`, `login`, `acls`, `default-deny` or `admin-tls`.
        public var name = ""  // field 1
        /// `broker` or `controller`.
        public var role = ""  // field 2
        /// Whether a node without it refuses to start.
        public var isRequired = false  // field 3
        /// Whether an operator has lowered it, and all nodes still have it.
        public var isLowered = false  // field 4
        /// For the role `broker`: the registered brokers that have not reported it.
        public var lackingBrokers: [NodeID] = []  // field 5
        public init() {}
    }

    public struct Revocation: Message {
        /// The name of the authority that signed the certificate, by RFC 2253.
        public var issuer = ""  // field 1
        /// In hexadecimal digits, two for each byte.
        public var serialNumber = ""  // field 2
        /// The holder's name, for listings.
        public var subject = ""  // field 3
        /// The node ignores it in a request.
        public var revokedAt = Timestamp(0)  // field 4
        public init() {}
    }

    public struct SecurityDescribeRequest: Message {
        /// The response leaves the revocations out if there are exactly this many. Their number only grows.
        public var knownRevocationCount: Int32?  // field 1
        /// Leaves the revocations out in any case.
        public var omitsRevocations = false  // field 2
        public init() {}
    }

    public struct SecurityDescribeResponse: Message {
        public var safeguards: [SafeguardInfo] = []  // field 1
        public var revocations: [Revocation] = []  // field 2
        /// Always true. Tools and portals of 0.6.0 read it.
        public var isRemembered = false  // field 3
        public var logins: AcceptedLogins?  // field 4
        public init() {}
    }

    /// Lets nodes start without safeguards.
    public struct SecurityLowerRequest: Message {
        /// Their names.
        public var safeguards: [String] = []  // field 1
        /// Lets the cluster require them again.
        public var undo = false  // field 2
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 3
        public init() {}
    }

    public struct SecurityLowerResponse: Message {
        public init() {}
    }

    /// Revokes all of these certificates, or none.
    public struct CertificateRevokeRequest: Message {
        public var certificates: [Revocation] = []  // field 1
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 2
        public init() {}
    }

    public struct CertificateRevokeResponse: Message {
        public init() {}
    }
}

// MARK: External identities

extension Admin {
    /// `userList` lists the identities.
    public static let identityAlter =
        UnaryMethod<IdentityAlterRequest, IdentityAlterResponse>(0x017c, "IdentityAlter", isMutating: true)

    /// An external identity that can log in as a user.
    public struct Identity: Message {
        /// `token`, `certificate` or `kerberos`.
        public var kind = ""  // field 1
        /// A token's `iss` claim, or the name of a certificate's issuing CA. It is empty for Kerberos.
        public var issuer = ""  // field 2
        /// A token's user claim, a certificate's subject or URI name, or a Kerberos principal with its realm.
        public var subject = ""  // field 3
        public init() {}
    }

    /// Binds identities to a user and ends other bindings of that user, atomically.
    public struct IdentityAlterRequest: Message {
        public var user = ""  // field 1
        public var added: [Identity] = []  // field 2
        public var removed: [Identity] = []  // field 3
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 4
        public init() {}
    }

    public struct IdentityAlterResponse: Message {
        public init() {}
    }

    public struct AcceptedIssuer: Message {
        public var name = ""  // field 1
        /// The `iss` claim of its tokens; empty if the broker takes any.
        public var iss = ""  // field 2
        /// Whether `sasl.oauthbearer.*` describe it, so that its groups have plain names.
        public var isFirst = false  // field 3
        public var groupsClaim = ""  // field 4
        /// Whether a token without that claim has no groups.
        public var omitsEmptyGroups = false  // field 5
        /// The prefixes of the groups whose ACLs and roles were written for another provider.
        public var foreignPrefixes: [String] = []  // field 6
        public init() {}
    }

    /// How clients can log in to the Kafka listeners of the answering broker.
    public struct AcceptedLogins: Message {
        /// The SASL mechanisms that at least one listener offers.
        public var mechanisms: [String] = []  // field 1
        /// Whether a listener takes a client's certificate as its login.
        public var asksForCertificates = false  // field 2
        /// The issuers whose tokens are accepted.
        public var issuers: [AcceptedIssuer] = []  // field 3
        /// Always true. Tools and portals of 0.6.0 read it.
        public var bindsIdentities = false  // field 4
        /// Whether an external identity needs a binding to log in with the name of an application. Only brokers
        /// of 0.6.0 can answer false.
        public var reservesApplicationNames = false  // field 5
        /// The names of the CAs that those listeners trust, sorted. Their intermediates may issue certificates too.
        public var certificateAuthorities: [String] = []  // field 6
        /// Empty unless GSSAPI is offered.
        public var kerberosServiceName = ""  // field 7
        public init() {}
    }
}

// MARK: The audit log

extension Admin {
    /// For the portal, which reports what people do in it.
    public static let auditAppend = UnaryMethod<AuditAppendRequest, AuditAppendResponse>(0x0177, "AuditAppend")

    /// What a person did or tried to do in the portal.
    public struct AuditedAction: Message {
        /// The person's email address.
        public var person = ""  // field 1
        /// The id of the person's account; empty if the person has not signed in.
        public var personID = ""  // field 2
        /// The numeric address of the person's browser or tool.
        public var host = ""  // field 3
        /// `TopicDelete`, `Login`, …
        public var action = ""  // field 4
        /// `topic:orders`, `tenant:shop`, …
        public var resources: [String] = []  // field 5
        /// `done`, `denied` or `failed`; empty means `done`.
        public var outcome = ""  // field 6
        public var detail = ""  // field 7
        /// Milliseconds since 1970; 0 means now.
        public var time: Int64 = 0  // field 8
        public init() {}
    }

    /// Adds actions to the answering broker's chain of audit records.
    public struct AuditAppendRequest: Message {
        public static let actionCountMax = 500

        public var actions: [AuditedAction] = []  // field 1
        public init() {}
    }

    public struct AuditAppendResponse: Message {
        /// False if the cluster keeps no audit log.
        public var isAudited = false  // field 1
        public init() {}
    }
}
