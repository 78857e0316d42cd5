// SPDX-License-Identifier: Apache-2.0

package enum SQLEndpoints {
    package static let run = Endpoint<NewQuery, QueryAnswer>(
        .post(retry: .safe), "sql", "Run one SELECT on the topics that I may read", .account,
        query: [.environment, .answerFormat, .maxBytes])

    /// The headers of an export that name the topics whose records, and whose current states, its query has read.
    package static let topicsHeader = "Myelin-Topics", statesHeader = "Myelin-Current-States"
}

package enum AnswerFormat: String, Choice { case json, csv }

extension Parameter {
    package static let answerFormat = Parameter(
        "format", AnswerFormat.self, meaning: "Absent: json. A CSV file has all rows")
}
