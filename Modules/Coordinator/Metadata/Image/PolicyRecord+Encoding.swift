// SPDX-License-Identifier: Apache-2.0

internal import Governance
internal import Primitives
internal import Settings

extension TopicPolicy {
    func write(into fields: inout FieldWriter) {
        fields.text(1, name)
        fields.text(2, topics)
        fields.elements(3, rules) { rule, fields in
            fields.text(1, rule.subject.text)
            fields.text(2, rule.constraintText)
        }
    }

    init(reading fields: FieldReader) throws(DecodeError) {
        let rules = try fields.elements(3) { fields throws(DecodeError) in
            let (subject, constraint) = (PolicySubject(try fields.text(1)), try fields.text(2))
            do throws(PolicyRuleProblem) {
                return try PolicyRule(subject, constraint)
            } catch {
                throw fields.invalid(2, 0)
            }
        }
        self.init(name: try fields.text(1), topics: try fields.text(2), rules: Self.replacingFormer(rules))
    }

    /// No topic could meet a rule about one of `FormerValidationSettings`. The policy demands the validation that the
    /// setting implied instead, unless it has a rule about that.
    private static func replacingFormer(_ rules: [PolicyRule]) -> [PolicyRule] {
        let kept = rules.filter { !FormerValidationSettings.contains($0.subject.text) }
        let subject = PolicySubject(TopicSetting.schemaValidation.name)
        let demanded = Set(rules.filter { $0.constraintText.lowercased() == "true" }.map(\.subject.text))
        guard let depth = FormerValidationSettings.validation({ demanded.contains($0) ? "true" : nil }),
            !kept.contains(where: { $0.subject == subject }),
            let rule = try? PolicyRule(subject, depth == "id" ? "id|payload" : depth)
        else { return kept }
        return kept + [rule]
    }
}
