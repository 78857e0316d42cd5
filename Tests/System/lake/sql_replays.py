# SPDX-License-Identifier: Apache-2.0
"""Statements like those that Grafana, Metabase and DBeaver send to PostgreSQL, each with a row of its answer.

They are replays: none of these programs runs in a test. We wrote the statements with the tables, functions and casts
that the programs' published sources use. `{shop}` stands for a namespace with the topic `orders`, and None for no rows.
"""

ON_PATH = """quote_ident(table_schema) IN (
    SELECT CASE WHEN trim(s[i]) = '"$user"' THEN user ELSE trim(s[i]) END
    FROM generate_series(
        array_lower(string_to_array(current_setting('search_path'), ','), 1),
        array_upper(string_to_array(current_setting('search_path'), ','), 1)) AS i,
    string_to_array(current_setting('search_path'), ',') s)"""
NAMESPACE = "(SELECT oid FROM pg_namespace WHERE nspname = '{shop}')"

GRAFANA = [
    ("SELECT current_setting('server_version_num')::int/100 AS version", {"version": 1500}),
    ("SELECT extversion FROM pg_extension WHERE extname = 'timescaledb'", None),
    ("SELECT schema_name AS name FROM information_schema.schemata WHERE schema_name NOT IN ('pg_catalog')", {"name": "{shop}"}),
    (f"""SELECT CASE WHEN {ON_PATH} THEN quote_ident(table_name) ELSE quote_ident(table_schema) || '.' || quote_ident(table_name) END
        AS "table" FROM information_schema.tables WHERE quote_ident(table_schema) NOT IN ('information_schema', 'pg_catalog')
        ORDER BY CASE WHEN {ON_PATH} THEN 0 ELSE 1 END, 1""", {"table": "{shop}.orders"}),
    ("""SELECT quote_ident(column_name) AS "column", data_type AS "type" FROM information_schema.columns
        WHERE CASE WHEN array_length(parse_ident('{shop}.orders'), 1) = 2
        THEN quote_ident(table_schema) = (parse_ident('{shop}.orders'))[1] AND quote_ident(table_name) = (parse_ident('{shop}.orders'))[2]
        ELSE quote_ident(table_name) = '{shop}.orders' AND """ + ON_PATH + " END", {"column": "paid", "type": "timestamp with time zone"}),
    ("""SELECT floor(extract(epoch from paid)/300)*300 AS "time", count(*) FROM {shop}.orders
        WHERE paid BETWEEN '2027-01-05T00:00:00Z' AND '2027-01-06T00:00:00.5Z' GROUP BY 1 ORDER BY 1""", {"time": 1799191800, "count": 1}),
]

METABASE = [
    ("SELECT 1", {"?column?": 1}),
    ("show timezone;", {"TimeZone": "UTC"}),
    ("""SELECT nspname, typname FROM pg_type t JOIN pg_namespace n ON n.oid = t.typnamespace
        WHERE t.oid IN (SELECT DISTINCT enumtypid FROM pg_enum e)""", None),
    ("""SELECT "n"."nspname" AS "schema", "c"."relname" AS "name", CASE "c"."relkind" WHEN 'r' THEN 'TABLE' ELSE NULL END AS "type",
        "d"."description", NULLIF("stat"."n_live_tup", 0) AS "rows"
        FROM "pg_catalog"."pg_class" AS "c" INNER JOIN "pg_catalog"."pg_namespace" AS "n" ON "c"."relnamespace" = "n"."oid"
        LEFT JOIN "pg_catalog"."pg_description" AS "d"
        ON ("c"."oid" = "d"."objoid") AND ("d"."objsubid" = 0) AND ("d"."classoid" = 'pg_class'::regclass)
        LEFT JOIN "pg_stat_user_tables" AS "stat" ON ("n"."nspname" = "stat"."schemaname") AND ("c"."relname" = "stat"."relname")
        WHERE ("n"."nspname" !~ '^pg_') AND c.relkind IN ('r', 'p', 'v') AND ("n"."nspname" IN ('{shop}')) ORDER BY "type", "name" ASC""",
     {"name": "orders", "type": "TABLE", "rows": None}),
    ("""WITH rights AS (
        SELECT t.tablename AS "table",
        pg_catalog.has_any_column_privilege(current_user, '"' || t.schemaname || '"."' || t.tablename || '"', 'SELECT') AS select,
        pg_catalog.has_table_privilege(current_user, '"' || t.schemaname || '"."' || t.tablename || '"', 'DELETE') AS delete
        FROM (SELECT schemaname, tablename FROM pg_catalog.pg_tables UNION SELECT schemaname, viewname FROM pg_catalog.pg_views
        UNION SELECT schemaname, matviewname FROM pg_catalog.pg_matviews) t
        WHERE t.schemaname !~ '^pg_' AND pg_catalog.has_schema_privilege(current_user, t.schemaname, 'USAGE'))
        SELECT t.* FROM rights t""", {"table": "orders", "select": True, "delete": False}),
    ("""SELECT c.column_name AS name, FORMAT('%s', c.udt_name) AS type, c.ordinal_position - 1 AS place, pk.column_name IS NOT NULL AS pk,
        COL_DESCRIPTION(CAST(CAST(FORMAT('%I.%I', CAST(c.table_schema AS TEXT), CAST(c.table_name AS TEXT)) AS REGCLASS) AS OID),
        c.ordinal_position) AS remark, column_default LIKE '%nextval(%' OR is_identity <> 'NO' AS counts, is_generated = 'ALWAYS' AS made
        FROM information_schema.columns AS c LEFT JOIN (
        SELECT tc.table_schema, tc.table_name, kc.column_name FROM information_schema.table_constraints AS tc
        INNER JOIN information_schema.key_column_usage AS kc ON tc.constraint_name = kc.constraint_name
        WHERE tc.constraint_type = 'PRIMARY KEY') AS pk ON (c.table_name = pk.table_name) AND (c.column_name = pk.column_name)
        WHERE c.table_schema !~ '^information_schema|pg_' AND (c.table_schema IN ('{shop}'))
        UNION ALL SELECT pa.attname, FORMAT('"%s"."%s"', ptn.nspname, pt.typname), pa.attnum - 1, FALSE, NULL, FALSE, FALSE
        FROM pg_catalog.pg_class AS pc INNER JOIN pg_catalog.pg_attribute AS pa ON pa.attrelid = pc.oid
        INNER JOIN pg_catalog.pg_type AS pt ON pt.oid = pa.atttypid INNER JOIN pg_catalog.pg_namespace AS ptn ON ptn.oid = pt.typnamespace
        WHERE (pc.relkind = 'm') AND (pa.attnum >= 1) ORDER BY place""", {"name": "id", "type": "int8", "place": 0, "pk": False}),
    ("""SELECT fk.relname, field.attname FROM pg_constraint AS c INNER JOIN pg_class AS fk ON c.conrelid = fk.oid
        INNER JOIN pg_attribute AS field ON c.conrelid = field.attrelid INNER JOIN pg_attribute AS key ON c.confrelid = key.attrelid
        WHERE (c.contype = 'f'::char) AND (field.attnum = ANY(c.conkey)) AND (key.attnum = ANY(c.confkey))""", None),
    ("""SELECT TRIM(BOTH '"' FROM pg_catalog.pg_get_indexdef(tmp.index_oid, tmp.place, FALSE)) FROM (
        SELECT i.indexrelid AS index_oid, (information_schema._pg_expandarray(i.indkey)).n AS place FROM pg_catalog.pg_index AS i
        WHERE pg_catalog.pg_get_expr(i.indpred, i.indrelid) IS NULL) AS tmp WHERE tmp.place = 1""", None),
    ("""-- Metabase:: userID: 1 queryType: MBQL
        SELECT CAST(extract(hour from "{shop}"."orders"."paid") AS integer) AS "hour", CAST(SUM("{shop}"."orders"."price") AS float) AS "sum"
        FROM "{shop}"."orders" WHERE LOWER("{shop}"."orders"."store") LIKE '%\\_%' GROUP BY 1""", {"hour": 23, "sum": 1234567.89}),
]

DBEAVER = [
    ("SELECT current_schema(),session_user", {"current_schema": "public"}),
    ("SHOW search_path", {"search_path": '"$user", public'}),
    ("SELECT db.oid,db.* FROM pg_catalog.pg_database db WHERE datname=current_database()", {"datallowconn": True}),
    ("select * from pg_catalog.pg_settings where name='standard_conforming_strings'", {"setting": "on"}),
    ("select string_agg(word, ',') IS NULL AS lacks from pg_catalog.pg_get_keywords() where word <> ALL ('{a,abs}'::text[])", {"lacks": False}),
    ("""SELECT n.oid,n.*,d.description FROM pg_catalog.pg_namespace n LEFT OUTER JOIN pg_catalog.pg_description d
        ON d.objoid=n.oid AND d.objsubid=0 AND d.classoid='pg_namespace'::regclass ORDER BY nspname""", {"nspname": "{shop}"}),
    ("""SELECT t.oid,t.*,c.relkind,format_type(nullif(t.typbasetype, 0), t.typtypmod) as base_type_name FROM pg_catalog.pg_type t
        LEFT OUTER JOIN pg_catalog.pg_type et ON et.oid=t.typelem LEFT OUTER JOIN pg_catalog.pg_class c ON c.oid=t.typrelid
        WHERE (c.relkind IS NULL OR c.relkind = 'c') AND (et.typcategory IS NULL OR et.typcategory <> 'C')""", {"oid": 20, "typname": "int8"}),
    (f"""SELECT c.oid,c.*,pg_catalog.pg_get_expr(c.relpartbound, c.oid) as bound, pg_catalog.pg_get_partkeydef(c.oid) as key
        FROM pg_catalog.pg_class c WHERE c.relnamespace={NAMESPACE} AND c.relkind not in ('i','I','c')""", {"relname": "orders", "key": None}),
    ("""SELECT c.relname,a.*,pg_catalog.pg_get_expr(ad.adbin, ad.adrelid, true) as default_value,dep.objid
        FROM pg_catalog.pg_attribute a INNER JOIN pg_catalog.pg_class c ON (a.attrelid=c.oid)
        LEFT OUTER JOIN pg_catalog.pg_attrdef ad ON (a.attrelid=ad.adrelid AND a.attnum = ad.adnum)
        LEFT OUTER JOIN pg_depend dep on dep.refobjid = a.attrelid AND dep.refobjsubid = a.attnum and dep.classid = dep.refclassid
        WHERE NOT a.attisdropped AND c.oid='{shop}.orders'::regclass ORDER BY a.attnum""", {"attname": "tags", "atttypid": 1009}),
    ("SELECT i.*,c.relnamespace FROM pg_catalog.pg_inherits i,pg_catalog.pg_class c WHERE c.oid=i.inhparent ORDER BY i.inhseqno", None),
    ("""SELECT c.oid,c.*,case when c.contype='c' then "substring"(pg_get_constraintdef(c.oid), 7) end source
        FROM pg_catalog.pg_constraint c""", None),
    ("select c.relname,pg_catalog.pg_total_relation_size(c.oid) as size FROM pg_class c", {"relname": "orders", "size": None}),
    ("SELECT a.oid,a.* FROM pg_catalog.pg_roles a left join pg_catalog.pg_shdescription pd on a.oid = pd.objoid", {"rolsuper": False}),
]
