// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives

extension SecurityRecord {
    func write(into fields: inout FieldWriter) {
        switch self {
        case .entryAdded(let entry), .entryRemoved(let entry): entry.write(into: &fields)
        case .entryBound(let entry, let topic):
            entry.write(into: &fields)
            fields.id(8, high: topic.high, low: topic.low)
        case .entryExpirySet(let entry, let expiry):
            entry.write(into: &fields)
            guard let expiry else { return }
            fields.integer(8, expiry.time.rawValue)
            if expiry.leavesDeny { fields.integer(9, 1) }
        case .entryMasksConfirmed(let entry, let masks):
            entry.write(into: &fields)
            guard let masks else { return }
            fields.integer(8, 1)
            if masks.leavesDeny { fields.integer(9, 1) }
            fields.texts(10, masks.fields)
        case .entriesUnbound, .entryExpiriesCleared: break
        case .scramCredentialChanged(let user, let mechanism, nil):
            fields.text(1, user)
            fields.text(2, mechanism.rawValue)
        case .scramCredentialChanged(let user, let mechanism, let credential?),
            .scramCredentialAdded(let user, let mechanism, let credential):
            fields.text(1, user)
            fields.text(2, mechanism.rawValue)
            credential.write(into: &fields)
        case .decoySecretSet(let secret): fields.bytes(1, secret)
        case .roleGranted(let role, let member), .roleRevoked(let role, let member):
            fields.text(1, role)
            fields.text(2, member.description)
        case .floorSet(let floor, let role):
            fields.text(1, role.rawValue)
            fields.texts(2, floor.required.ordered.map(\.rawValue))
            fields.texts(3, floor.lowered.ordered.map(\.rawValue))
        case .certificateRevoked(let certificate):
            fields.text(1, certificate.id.issuer)
            fields.text(2, certificate.id.serialNumber)
            fields.text(3, certificate.subject)
            fields.integer(4, certificate.revokedAt.rawValue)
        case .identityBound(let identity, let user):
            identity.write(into: &fields)
            fields.text(4, user)
        case .identityUnbound(let identity): identity.write(into: &fields)
        case .groupProviderSet(let provider, let prefix):
            fields.text(1, prefix)
            if let issuer = provider?.issuer { fields.text(2, issuer) }
            if let provider { fields.text(3, provider.keysURL) }
        }
    }
}

extension ExternalIdentity {
    fileprivate func write(into fields: inout FieldWriter) {
        fields.text(1, kind.rawValue)
        fields.text(2, issuer)
        fields.text(3, subject)
    }

    init(reading fields: FieldReader) throws(DecodeError) {
        self.init(try fields.word(1), issuer: try fields.text(2), subject: try fields.text(3))
    }
}

extension AccessExpiry {
    init?(reading fields: FieldReader) throws(DecodeError) {
        guard fields.has(8) else { return nil }
        self.init(at: Timestamp(try fields.integer(8, default: nil)), leavesDeny: fields.has(9))
    }
}

extension ConfirmedMasks {
    init?(reading fields: FieldReader) throws(DecodeError) {
        guard fields.has(8) else { return nil }
        self.init(try fields.texts(10), leavesDeny: fields.has(9))
    }
}

extension GroupProvider {
    init?(reading fields: FieldReader) throws(DecodeError) {
        guard let keysURL = try fields.optionalText(3) else { return nil }
        self.init(issuer: try fields.optionalText(2), keysURL: keysURL)
    }
}

extension SecurityFloor {
    init(reading fields: FieldReader) throws(DecodeError) {
        func safeguards(_ number: UInt32) throws(DecodeError) -> Set<Safeguard> {
            Set(try fields.elements(number) { element throws(DecodeError) -> Safeguard in try element.word(1) })
        }
        self.init(required: try safeguards(2), lowered: try safeguards(3))
    }
}

extension RevokedCertificate {
    init(reading fields: FieldReader) throws(DecodeError) {
        self.init(
            CertificateID(issuer: try fields.text(1), serialNumber: try fields.text(2)), subject: try fields.text(3),
            revokedAt: Timestamp(try fields.integer(4, default: nil)))
    }
}

extension ScramCredential {
    fileprivate func write(into fields: inout FieldWriter) {
        fields.bytes(3, salt)
        fields.integer(4, iterations)
        fields.bytes(5, storedKey)
        fields.bytes(6, serverKey)
        if let label { fields.text(7, label) }
        guard let webhookSecret else { return }
        fields.text(8, webhookSecret.scheme.rawValue)
        fields.bytes(9, webhookSecret.key)
    }

    init(reading fields: FieldReader) throws(DecodeError) {
        self.init(
            salt: try fields.bytes(3), iterations: try fields.integer(4), storedKey: try fields.bytes(5),
            serverKey: try fields.bytes(6))
        label = try fields.optionalText(7)
        guard try fields.optionalText(8) != nil else { return }
        webhookSecret = WebhookSecret(try fields.word(8), key: try fields.bytes(9))
    }
}

extension AccessControlEntry {
    fileprivate func write(into fields: inout FieldWriter) {
        fields.integer(1, pattern.kind.rawValue)
        fields.text(2, pattern.name)
        fields.integer(3, pattern.match.rawValue)
        fields.text(4, principal.description)
        fields.text(5, host)
        fields.integer(6, operation.rawValue)
        fields.integer(7, permission.rawValue)
    }

    init(reading fields: FieldReader) throws(DecodeError) {
        let pattern = ResourcePattern(try fields.choice(1), try fields.text(2), try fields.choice(3))
        self.init(
            try fields.choice(7), try fields.choice(6), on: pattern, to: try fields.principal(4),
            from: try fields.text(5))
    }
}

extension FieldReader {
    func principal(_ number: UInt32) throws(DecodeError) -> Principal {
        guard let principal = Principal(parsing: try text(number)) else { throw invalid(number, 0) }
        return principal
    }

    func mechanism(_ number: UInt32) throws(DecodeError) -> SaslMechanism {
        guard let mechanism = SaslMechanism(rawValue: try text(number)) else { throw invalid(number, 0) }
        return mechanism
    }

    /// Reads an enum that is stored as Kafka's numeric code.
    fileprivate func choice<Choice: RawRepresentable<Int8>>(_ number: UInt32) throws(DecodeError) -> Choice {
        let raw: Int8 = try integer(number, default: nil)
        guard let choice = Choice(rawValue: raw) else { throw invalid(number, Int64(raw)) }
        return choice
    }
}
