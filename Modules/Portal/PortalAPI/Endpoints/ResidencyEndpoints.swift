// SPDX-License-Identifier: Apache-2.0

package enum ResidencyEndpoints {
    package static let personalDataRule = Endpoint<NoContent, PersonalDataRuleView>(
        .get, "personal-data-rule", "The residency that topics of personal data need", .account)
    package static let setPersonalDataRule = Endpoint<PersonalDataRuleEdit, PersonalDataRuleView>(
        .put, "personal-data-rule", "Demand a residency of topics of personal data, or end that", .platformAdmin)
}
