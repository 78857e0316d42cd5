// SPDX-License-Identifier: Apache-2.0

// Flink's own casts cut fractions off, let numbers wrap around, and give null for a decimal that is too large.
extension Term {
    private static let numberPattern = #"'^\s*[+-]?(\d+\.?\d*|\.\d+)([eE][+-]?\d+)?\s*$'"#

    /// DuckDB's CAST, or with `isLenient` its TRY_CAST.
    func cast(to target: TermType, isLenient: Bool = false) throws -> Term {
        let complaint = "cannot be cast to \(target.name)"
        switch (type, target) {
        case (target, _), (.integer, .long), (.date, .timestamp), (.date, .instant), (.timestamp, .instant),
            (.instant, .timestamp):
            return Term(description, target)
        case (.timestamp, .date), (.instant, .date): return floored(to: Self.day, as: .date)
        case (.boolean, .text): return Term("LOWER(CAST(\(self) AS STRING))", .text)
        case (.date, .text): return try outputValue()
        case (.decimal(let precision, let scale), .text) where precision > scale: return plainly(target)
        case (.integer, .text), (.boolean, .integer), (.integer, .decimal(38, 0...19)): return plainly(target)
        case (.integer, .boolean): return Term("(\(self) <> 0)", .boolean)
        case (.text, _) where target.isFloating || target.scale != nil:
            let wide = TermType.decimal(precision: 38, scale: max(target.scale ?? 0, 18))
            let number =
                if target.isFloating { plainly(target) } else if case .decimal = target {
                    plainly(target).requiringValue(of: self, isLenient)
                } else { try plainly(wide).requiringValue(of: self, isLenient).cast(to: target, isLenient: isLenient) }
            return giving(number, if: "REGEXP(\(self), \(Self.numberPattern))", else: complaint, isLenient: isLenient)
        // DuckDB reads further spellings of times, for which a TRY_CAST must not give null.
        case (.text, _) where target.isTime && !isLenient: return parsedTime(as: target, else: complaint)
        case (_, .double) where type == .float || type.scale != nil, (_, .float) where type.scale != nil:
            return plainly(target)
        case (.double, .decimal(_, let scale)):
            return rounded(to: scale).plainly(target).requiringValue(of: self, isLenient)
        case (_, .decimal) where type.scale != nil: return plainly(target).requiringValue(of: self, isLenient)
        case (_, .integer) where type == .double || type.scale != nil:
            var whole = "ROUND(\(self), 0)"
            if type == .double {
                // DuckDB rounds a half to the even neighbour here, and nowhere else.
                let even = "CASE WHEN \(self) - FLOOR(\(self)) = 5E-1 THEN 2 * ROUND(\(self) / 2, 0) ELSE \(whole) END"
                whole = "CAST(\(even) AS DECIMAL(38, 0))"
            }
            return Self.checked(whole, as: target, isLenient: isLenient)
        default: throw FlinkRefusal(lacking: "\(isLenient ? "TRY_CAST" : "a cast") from \(type.name) to \(target.name)")
        }
    }

    /// The value of a field of JSON, from its text. A value that the column's type cannot hold stops the job.
    ///
    /// - Parameter isDeclared: Whether the team has declared the type, which makes such a value null.
    func read(as target: TermType, field: String, isDeclared: Bool) -> Term {
        if target == .text { return self }
        let complaint = "\(field) is no longer a \(target.name); declare its type, and make the script again"
        if target.isTime { return parsedTime(as: target, else: complaint, isLenient: isDeclared) }
        let cast = isDeclared ? "TRY_CAST" : "CAST"
        let value = Term("\(cast)(\(self) AS \(target.sql))", target)
        let condition =
            switch target {
            case .boolean: "\(self) IN ('true', 'false')"
            case .integer, .decimal: "CAST(\(value) AS DOUBLE) = \(cast)(\(self) AS DOUBLE)"
            default: isDeclared ? "REGEXP(\(self), \(Self.numberPattern))" : ""
            }
        return condition.isEmpty ? value : giving(value, if: condition, else: complaint, isLenient: isDeclared)
    }

    /// A whole number as an integer. Only a cast from text fails if the number does not fit, and Flink's planner
    /// would merge two casts that follow each other.
    static func checked(_ number: String, as target: TermType, isLenient: Bool = false) -> Term {
        let narrow = "\(isLenient ? "TRY_" : "")CAST('' || CAST(\(number) AS STRING) AS \(target.name))"
        return Term(target == .long ? narrow : "CAST(\(narrow) AS BIGINT)", target)
    }

    /// Rounds a double as DuckDB does. Flink's ROUND goes by the decimal spelling, and fails on infinity.
    func rounded(to scale: Int) -> Term {
        let scaled = scale == 0 ? description : "(\(self) * 1E\(scale))"
        let whole = "ROUND(\(scaled), 0)" + (scale == 0 ? "" : " / 1E\(scale)")
        return Term("CASE WHEN ABS(\(scaled)) < 4E15 THEN \(whole) ELSE \(self) END", type)
    }

    func plainly(_ target: TermType) -> Term { Term("CAST(\(self) AS \(target.sql))", target) }

    /// Stops the job if a cast to a decimal has given null. The planner would take IS NOT NULL for that of `source`.
    func requiringValue(of source: Term, _ isLenient: Bool = false) -> Term {
        isLenient ? self : source.giving(self, if: "ABS(\(self)) >= 0", else: "is too large for \(type.name)")
    }

    /// As the output's JSON has it.
    func outputValue() throws -> Term {
        switch type {
        case .date: return formatted("yyyy-MM-dd")
        case .timestamp, .instant:
            let digits = "SUBSTRING(CAST(1000000 + \(remainder(of: Self.second)) AS STRING), 2)"
            let fraction = #"REGEXP_REPLACE('.' || \#(digits), '\.?0*$', '')"#
            return Term(
                "(\(formatted("yyyy-MM-dd'T'HH:mm:ss")) || \(fraction)\(type == .instant ? " || 'Z'" : ""))", .text)
        case .interval: throw FlinkRefusal(lacking: "an interval in the result", "Select its seconds with epoch()")
        default: return self
        }
    }

    /// Its part of a record's key, spelled as in the output of a derived topic. No two values have the same text.
    func keyPart() throws -> String {
        var text = try outputValue().description
        if type == .text {
            // Java encodes for forms, and not for paths. A zero byte has to differ from null.
            let changes = [("+", "%20"), ("*", "%2A"), ("%7E", "~"), ("%3A", ":"), ("%00", "%C0%80")]
            text = changes.reduce("URL_ENCODE(\(text))") { "REPLACE(\($0), '\($1.0)', '\($1.1)')" }
        } else if type.isFloating {
            text = #"CASE WHEN \#(self) = 0 THEN '0' ELSE REGEXP_REPLACE(\#(plainly(.text)), '\.0$', '') END"#
        } else if let scale = type.scale {
            text = scale == 0 ? "\(plainly(.text))" : #"REGEXP_REPLACE(\#(plainly(.text)), '\.?0*$', '')"#
        } else if type == .boolean {
            text = try cast(to: .text).description
        }
        return "COALESCE(\(text), '%00')"
    }
}
