// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI

extension AgentTool {
    /// The few routes that answer most questions. A model chooses by the description, so each says when to use it.
    static func all(of routes: [Route]) -> [AgentTool] {
        func tool<Body, Answer>(_ name: String, _ endpoint: Endpoint<Body, Answer>, _ description: String) -> AgentTool
        {
            guard let route = routes.first(where: { $0.line == endpoint.operation.line }) else {
                preconditionFailure("the tool \(name) needs the route \(endpoint.operation.line)")
            }
            return AgentTool(name, route, description)
        }
        return [
            tool(
                "whoami", AccountEndpoints.me,
                "Tells whose token you use, and the teams and roles of that person. Call it to learn the names of "
                    + "the user's teams, or why another tool was refused."),
            tool(
                "search", SearchEndpoints.search,
                "Searches data products, topics, schema fields, use cases, patterns and posts at once. Call it first "
                    + "to find data, or to learn how others have solved a problem. Prefer a product to a bare topic."),
            tool(
                "describe_product", ProductEndpoints.product,
                "Tells a data product's owner, state and topics, and its seven factors with what each one lacks. Call "
                    + "it to judge whether data can be relied on."),
            tool(
                "get_contract", ContractEndpoints.contract,
                "Gives a data product's contract in ODCS: the fields of its topics with their meaning, its SLOs, "
                    + "retention, servers and price. Call it before you write a program that reads the product."),
            tool(
                "search_topics", TopicEndpoints.topics,
                "Searches the catalogue of all teams' topics by name, description and schema field. Call it to find data "
                    + "when you do not know a topic's exact name."),
            tool(
                "describe_topic", TopicEndpoints.topic,
                "Tells a topic's owner, description, classification, partitions and settings, such as its retention."),
            tool(
                "get_schema", SchemaEndpoints.subject,
                "Gives the Avro, Protobuf or JSON schema of a topic, with its versions and its compatibility level. "
                    + "Call it before you write a program that reads or writes the topic."),
            tool(
                "check_schema", SchemaEndpoints.check,
                "Tells whether a new version of a topic's schema would be accepted, and which readers it would break. "
                    + "It changes nothing. `schema` is the whole schema as text."),
            tool(
                "find_records", RecordEndpoints.records,
                "Reads records of a topic, decoded by its schema: the latest ones, or those with a key, a text, a time "
                    + "or an offset, or that meet comparisons in `field`, such as `cents > 2500`. Set `form` to `plain` "
                    + "to read values more easily. Masked fields are hidden and never matched. A record's "
                    + "`encryptedFields` show ciphertext, and cannot be searched. An answer is bounded in "
                    + "time and size, so it may have fewer records than `limit`: while it has `next`, pass that as "
                    + "`cursor` to continue. It needs a role in the owning team, or access."),
            tool(
                "query_sql", SQLEndpoints.run,
                "Runs one SELECT in DuckDB's SQL on the tables of topics. Call it for counts, sums and joins. Begin "
                    + "with `SHOW TABLES`, and `DESCRIBE shop.orders` for a table's columns; `_timestamp` is a record's "
                    + "time. A derived topic with GROUP BY has one row for each group. "
                    + "The answer is small: if `isCut` is true it lacks rows, so aggregate. `tables` tells up to "
                    + "when the data is complete. Each query is audited and billed."),
            tool(
                "list_consumer_groups", GroupEndpoints.groups,
                "Lists the consumer groups of the user's teams, or those that read a topic, with their state and lag. "
                    + "Call it to learn which consumers are behind."),
            tool(
                "describe_consumer_group", GroupEndpoints.group,
                "Tells a consumer group's state, members and lag by partition, and the likely cause if it is behind."),
            tool(
                "get_lineage", LineageEndpoints.lineage,
                "Tells which applications were seen writing and reading a topic, and the topics before and after it. "
                    + "Call it to learn where data comes from, or whom a change would affect."),
            tool(
                "get_costs", UsageEndpoints.costs,
                "Gives a team's cost by day, and the topics whose cost has changed most. Amounts are in minor units "
                    + "of `currency`: with 2 `minorDigits`, 1250 is 12.50."),
            tool(
                "list_notices", NoticeEndpoints.notices,
                "Lists what the user should know or decide: requests, budgets, missed SLOs, stalled consumer "
                    + "groups, retirements and breaking schemas."),
            tool(
                "get_health", PlatformEndpoints.health,
                "Tells whether the cluster of each environment is healthy, degraded or down. Call it first when "
                    + "clients cannot write or read."),
            tool(
                "list_applications", ApplicationEndpoints.applications,
                "Lists a team's applications, which are the logins of its programs. It never gives a key."),
            tool(
                "describe_request", RequestEndpoints.request,
                "Tells the state of a request, and whether it reads masked or in full. Those who decide it also get "
                    + "the fields that a masked grant hides. A person decides it, in the portal."),
            tool(
                "request_access", RequestEndpoints.requestAccess,
                "Asks the owners of a topic to let an application of the user's team read or write it. `application` "
                    + "is a full name from list_applications, and `purpose` tells the owners why. Access begins only "
                    + "when they approve, unless the answer's `state` says that it is approved already. Set `masked` "
                    + "to false only if the application needs the values of the topic's masked fields."),
            tool(
                "request_product_access", ProductEndpoints.requestProduct,
                "Asks the owners of a published data product to let an application of the user's team read all its "
                    + "topics, also those that it gains later. Prefer it to request_access for a topic of a product. "
                    + "`application` is a full name from list_applications, and `purpose` tells the owners why. Set "
                    + "`masked` to false only if the application needs the values of masked fields."),
        ]
    }
}
