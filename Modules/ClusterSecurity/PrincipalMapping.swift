// SPDX-License-Identifier: Apache-2.0

/// Maps a certificate's distinguished name to a user name, like Kafka's `ssl.principal.mapping.rules`.
///
/// In `RULE:^CN=(.*?),.*$/$1/L,DEFAULT`, the first rule whose pattern matches the whole name gives the user, and
/// `DEFAULT` uses the name unchanged. A name that no rule matches is refused.
public struct PrincipalMapping: Sendable, Hashable {
    private enum Case: Sendable, Hashable { case asItIs, lower, upper }

    private struct Rule: Sendable, Hashable {
        /// Nil for `DEFAULT`, which passes every name through unchanged.
        let pattern: String?
        let replacement: String
        let letterCase: Case
    }

    /// Uses every name unchanged, like the single rule `DEFAULT`.
    public static let wholeNames = PrincipalMapping(rules: [Rule(pattern: nil, replacement: "", letterCase: .asItIs)])

    private let rules: [Rule]

    private init(rules: [Rule]) { self.rules = rules }

    /// - Returns: nil if a rule is malformed or there is none.
    public init?(parsing text: String) {
        var rules: [Rule] = []
        var rest = Substring(text)
        while true {
            while let first = rest.first, first.isWhitespace || first == "," { rest.removeFirst() }
            guard !rest.isEmpty else { break }
            if rest.hasPrefix("DEFAULT") {
                rules.append(Rule(pattern: nil, replacement: "", letterCase: .asItIs))
                rest = rest.dropFirst("DEFAULT".count)
            } else {
                guard rest.hasPrefix("RULE:") else { return nil }
                rest = rest.dropFirst("RULE:".count)
                guard let pattern = Self.part(&rest), let replacement = Self.part(&rest),
                    (try? Regex(pattern)) != nil
                else { return nil }
                var letterCase = Case.asItIs
                if rest.first == "L" || rest.first == "U" { letterCase = rest.removeFirst() == "L" ? .lower : .upper }
                rules.append(Rule(pattern: pattern, replacement: replacement, letterCase: letterCase))
            }
            guard rest.isEmpty || rest.first == "," || rest.first?.isWhitespace == true else { return nil }
        }
        guard !rules.isEmpty else { return nil }
        self.rules = rules
    }

    /// Consumes the text up to the next unescaped `/`.
    private static func part(_ rest: inout Substring) -> String? {
        var part = ""
        while let character = rest.popFirst() {
            if character == "/" { return part }
            if character == "\\", rest.first == "/" {
                part.append(rest.removeFirst())
            } else {
                part.append(character)
            }
        }
        return nil
    }

    /// The principal of a certificate; nil if no rule matches its name or the result is not a valid single user.
    public func principal(ofCertificate name: String) -> Principal? {
        let principal = user(ofCertificate: name).map(Principal.user)
        return principal?.isOneUser == true ? principal : nil
    }

    /// The user name that the first matching rule produces; nil if no rule matches.
    ///
    /// - Parameter name: A distinguished name in RFC 2253 form, such as `CN=orders,OU=shop,O=Example`.
    public func user(ofCertificate name: String) -> String? {
        for rule in rules {
            guard let pattern = rule.pattern else { return name }
            guard let expression = try? Regex(pattern), let match = name.wholeMatch(of: expression) else { continue }
            let user = Self.fill(rule.replacement, from: match)
            return switch rule.letterCase {
            case .asItIs: user
            case .lower: user.lowercased()
            case .upper: user.uppercased()
            }
        }
        return nil
    }

    /// Substitutes the captured groups for `$1`, `$2` and so on.
    private static func fill(_ replacement: String, from match: Regex<AnyRegexOutput>.Match) -> String {
        var user = ""
        var rest = Substring(replacement)
        while let character = rest.popFirst() {
            guard character == "$", let digit = rest.first?.wholeNumberValue else {
                user.append(character)
                continue
            }
            rest.removeFirst()
            if digit < match.output.count { user += match.output[digit].substring ?? "" }
        }
        return user
    }
}
