// SPDX-License-Identifier: Apache-2.0

/// The type of a column or a parameter: one of PostgreSQL's built-in types, or a one-dimensional array of one.
package struct PostgresType: Hashable, Sendable {
    /// Each case has the name and the OID of its row in `pg_type`.
    package enum Scalar: UInt32, CaseIterable, Sendable {
        case bool = 16
        case bytea = 17
        case char = 18
        case name = 19
        case int8 = 20
        case int2 = 21
        case int4 = 23
        case text = 25
        case oid = 26
        case json = 114
        case float4 = 700
        case float8 = 701
        case bpchar = 1042
        case varchar = 1043
        case date = 1082
        case time = 1083
        case timestamp = 1114
        case timestamptz = 1184
        case interval = 1186
        case timetz = 1266
        case varbit = 1562
        case numeric = 1700
        case uuid = 2950
        case jsonb = 3802

        /// `pg_type.typarray`.
        package var arrayOID: UInt32 { facts.arrayOID }
        /// `pg_type.typlen`, which is -1 for a variable length.
        package var byteCount: Int16 { facts.byteCount }
        /// The DuckDB type that holds its values. It is nil for `numeric`, whose values differ in their scale.
        package var duckDBName: String? { facts.duckDBName }

        private var facts: (arrayOID: UInt32, byteCount: Int16, duckDBName: String?) {
            switch self {
            case .bool: (1000, 1, "BOOLEAN")
            case .bytea: (1001, -1, "BLOB")
            case .char: (1002, 1, "VARCHAR")
            case .name: (1003, 64, "VARCHAR")
            case .int8: (1016, 8, "BIGINT")
            case .int2: (1005, 2, "SMALLINT")
            case .int4: (1007, 4, "INTEGER")
            case .text: (1009, -1, "VARCHAR")
            case .oid: (1028, 4, "UINTEGER")
            case .json: (199, -1, "JSON")
            case .float4: (1021, 4, "FLOAT")
            case .float8: (1022, 8, "DOUBLE")
            case .bpchar: (1014, -1, "VARCHAR")
            case .varchar: (1015, -1, "VARCHAR")
            case .date: (1182, 4, "DATE")
            case .time: (1183, 8, "TIME")
            case .timestamp: (1115, 8, "TIMESTAMP")
            case .timestamptz: (1185, 8, "TIMESTAMPTZ")
            case .interval: (1187, 16, "INTERVAL")
            case .timetz: (1270, 12, "TIMETZ")
            case .varbit: (1563, -1, "BIT")
            case .numeric: (1231, -1, nil)
            case .uuid: (2951, 16, "UUID")
            case .jsonb: (3807, -1, "JSON")
            }
        }
    }

    package let scalar: Scalar
    package let isArray: Bool
    /// `pg_attribute.atttypmod`: the precision and scale of a `numeric`, and otherwise -1.
    package let modifier: Int32

    package static let text = PostgresType(.text)

    package init(_ scalar: Scalar, isArray: Bool = false, modifier: Int32 = -1) {
        self.scalar = scalar
        self.isArray = isArray
        self.modifier = modifier
    }

    package init?(oid: UInt32) {
        guard let scalar = Scalar(rawValue: oid) ?? Scalar.allCases.first(where: { $0.arrayOID == oid }) else {
            return nil
        }
        self.init(scalar, isArray: scalar.rawValue != oid)
    }

    /// The type that holds every value of a DuckDB type with all its digits.
    ///
    /// - Parameter name: As `DESCRIBE` prints it, such as `DECIMAL(18,3)[]`.
    package init(duckDB name: String) {
        guard name.utf8.last == UInt8(ascii: "]"), let bracket = name.utf8.lastIndex(of: UInt8(ascii: "[")) else {
            self = Self.scalar(duckDB: name)
            return
        }
        let elementName = String(name[..<bracket])
        let element = Self.scalar(duckDB: elementName)
        // PostgreSQL's arrays of several dimensions cannot be ragged, whereas a list of lists can.
        let isNested = elementName.utf8.last == UInt8(ascii: "]") || element.scalar == .json
        self = isNested ? Self(.json) : Self(element.scalar, isArray: true, modifier: element.modifier)
    }

    package var oid: UInt32 { isArray ? scalar.arrayOID : scalar.rawValue }
    package var byteCount: Int16 { isArray ? -1 : scalar.byteCount }

    private static func scalar(duckDB name: String) -> PostgresType {
        switch name.prefix(while: { $0 != "(" }) {
        case "BOOLEAN": return Self(.bool)
        case "TINYINT", "UTINYINT", "SMALLINT": return Self(.int2)
        case "USMALLINT", "INTEGER": return Self(.int4)
        case "UINTEGER", "BIGINT": return Self(.int8)
        case "UBIGINT", "HUGEINT", "UHUGEINT", "BIGNUM": return Self(.numeric)
        case "DECIMAL":
            let numbers = name.split { !$0.isNumber }.compactMap { UInt8($0).map(Int32.init) }
            return Self(.numeric, modifier: numbers.count == 2 ? (numbers[0] << 16 | numbers[1]) + 4 : -1)
        case "FLOAT": return Self(.float4)
        case "DOUBLE": return Self(.float8)
        case "BLOB": return Self(.bytea)
        case "BIT": return Self(.varbit)
        case "UUID": return Self(.uuid)
        case "DATE": return Self(.date)
        case "TIME": return Self(.time)
        case "TIME WITH TIME ZONE": return Self(.timetz)
        case "TIMESTAMP", "TIMESTAMP_S", "TIMESTAMP_MS": return Self(.timestamp)
        case "TIMESTAMP WITH TIME ZONE": return Self(.timestamptz)
        case "INTERVAL": return Self(.interval)
        case "JSON", "VARIANT", "STRUCT", "TUPLE", "MAP", "UNION": return Self(.json)
        // That includes times with nanoseconds, because PostgreSQL's times end at microseconds.
        default: return .text
        }
    }
}

/// A column of a result.
package struct PostgresColumn: Hashable, Sendable {
    package let name: String
    package let type: PostgresType

    package init(name: String, type: PostgresType) {
        self.name = name
        self.type = type
    }
}

/// What ReadyForQuery says about the client's transaction.
package enum TransactionStatus: UInt8, Sendable {
    case idle = 0x49
    case inTransaction = 0x54
    case failed = 0x45
}
