// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives

extension SecurityRecord {
    func write(into fields: inout FieldWriter) {
        switch self {
        case .entryAdded(let entry), .entryRemoved(let entry): entry.write(into: &fields)
        case .scramCredentialChanged(let user, let mechanism, let credential):
            fields.text(1, user)
            fields.text(2, mechanism.rawValue)
            guard let credential else { return }
            fields.bytes(3, credential.salt)
            fields.integer(4, credential.iterations)
            fields.bytes(5, credential.storedKey)
            fields.bytes(6, credential.serverKey)
        case .decoySecretSet(let secret): fields.bytes(1, secret)
        case .roleGranted(let role, let member), .roleRevoked(let role, let member):
            fields.text(1, role)
            fields.text(2, member.description)
        }
    }

    init(readingCredential fields: FieldReader) throws(DecodeError) {
        guard let mechanism = SaslMechanism(rawValue: try fields.text(2)) else { throw fields.invalid(2, 0) }
        var credential: ScramCredential?
        if fields.has(3) {
            credential = ScramCredential(
                salt: try fields.bytes(3), iterations: try fields.integer(4), storedKey: try fields.bytes(5),
                serverKey: try fields.bytes(6))
        }
        self = .scramCredentialChanged(user: try fields.text(1), mechanism, credential)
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

    /// Reads an enum that is stored as Kafka's numeric code.
    fileprivate func choice<Choice: RawRepresentable<Int8>>(_ number: UInt32) throws(DecodeError) -> Choice {
        let raw: Int8 = try integer(number, default: nil)
        guard let choice = Choice(rawValue: raw) else { throw invalid(number, Int64(raw)) }
        return choice
    }
}
