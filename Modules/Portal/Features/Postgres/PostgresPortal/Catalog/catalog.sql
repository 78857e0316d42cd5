-- SPDX-License-Identifier: Apache-2.0

-- PostgreSQL 15's catalog, in DuckDB's SQL. A statement gets the definitions that it needs, in this order, and they end
-- with it. So a definition must follow those that it uses. CatalogContents.swift makes the tables `login`, `settings`,
-- `types`, `topic_names` and `topic_columns`.
--
-- A macro's argument is pasted into its body. Its subqueries therefore use no table alias and no name of a column of
-- PostgreSQL's catalog, which would capture a name in the argument.

-- Names.

CREATE TEMP VIEW pg_get_keywords AS
    SELECT keyword_name AS word, CASE keyword_category WHEN 'reserved' THEN 'R' WHEN 'unreserved' THEN 'U'
        WHEN 'column_name' THEN 'C' ELSE 'T' END AS catcode, keyword_category AS catdesc
    FROM duckdb_keywords();
CREATE TEMP MACRO quote_ident(x) AS
    CASE WHEN regexp_full_match(x, '[a-z_][a-z0-9_]*')
        AND x NOT IN (SELECT word FROM pg_get_keywords WHERE catcode IN ('R', 'T'))
    THEN x ELSE '"' || replace(x, '"', '""') || '"' END;
CREATE TEMP MACRO quote_literal(x) AS '''' || replace(x::text, '''', '''''') || '''';
CREATE TEMP MACRO parse_ident(x) AS
    list_transform(regexp_extract_all(x, '("[^"]*")+|[^."\s]+'),
        lambda part: CASE WHEN part[1] = '"' THEN replace(part[2:-2], '""', '"') ELSE lower(part) END);
CREATE TEMP MACRO unqualified(x) AS regexp_replace(x, '^pg_catalog\.', '');

-- Arrays.

CREATE TEMP MACRO array_lower(x, dimension) AS CASE WHEN len(x) > 0 AND dimension = 1 THEN 1 END;
CREATE TEMP MACRO array_upper(x, dimension) AS CASE WHEN len(x) > 0 AND dimension = 1 THEN len(x)::int4 END;
CREATE TEMP MACRO array_remove(x, unwanted) AS list_filter(x, lambda item: item IS DISTINCT FROM unwanted);
CREATE TEMP MACRO _pg_expandarray(items) AS unnest(list_transform(items, lambda item, place: {x: item, n: place}));

-- Types.

CREATE TEMP MACRO numeric_digits(modifier) AS CASE WHEN modifier >= 4 THEN (modifier - 4) >> 16 END;
CREATE TEMP MACRO numeric_places(modifier) AS CASE WHEN modifier >= 4 THEN (modifier - 4) & 65535 END;
CREATE TEMP MACRO format_type(id, modifier) AS
    replace((SELECT type_title FROM types WHERE type_id = id::oid), 'numeric',
        concat('numeric', '(' || numeric_digits(modifier::int4) || ',' || numeric_places(modifier::int4) || ')'));
CREATE TEMP MACRO to_regtype(x) AS (SELECT type_id FROM types WHERE unqualified(x) IN (type_name, type_title));
CREATE TEMP MACRO as_regtype(x text) AS coalesce(try_cast(x AS oid), to_regtype(x)), (x) AS format_type(x, NULL);
CREATE TEMP MACRO as_regproc(x) AS unqualified(x::text);

CREATE TEMP VIEW pg_type AS
    SELECT type_id AS oid, type_name AS typname, 11::oid AS typnamespace, 10::oid AS typowner, byte_count AS typlen,
        byte_count BETWEEN 1 AND 8 AS typbyval, 'b' AS typtype, category AS typcategory, false AS typispreferred,
        true AS typisdefined, ',' AS typdelim, 0::oid AS typrelid,
        if(category = 'A', 'array_subscript_handler', '-') AS typsubscript, element_id AS typelem, array_id AS typarray,
        routine || '_in' AS typinput, routine || '_out' AS typoutput, routine || '_recv' AS typreceive,
        routine || '_send' AS typsend, '-' AS typmodin, '-' AS typmodout, '-' AS typanalyze, 'i' AS typalign,
        'p' AS typstorage, false AS typnotnull, 0::oid AS typbasetype, -1 AS typtypmod, 0 AS typndims,
        0::oid AS typcollation, NULL::text AS typdefaultbin, NULL::text AS typdefault, NULL::text[] AS typacl
    FROM (SELECT *, if(category = 'A', 'array', type_name) AS routine FROM types);

-- The server, with the environment as its only database and the client as its only role.

CREATE TEMP VIEW pg_database AS
    SELECT 5::oid AS oid, login_database AS datname, 10::oid AS datdba, 6 AS encoding, 'c' AS datlocprovider,
        false AS datistemplate, true AS datallowconn, -1 AS datconnlimit, 0::oid AS datfrozenxid, 0::oid AS datminmxid,
        1663::oid AS dattablespace, 'C' AS datcollate, 'C' AS datctype, NULL::text AS daticulocale,
        NULL::text AS datcollversion, NULL::text[] AS datacl
    FROM login;
CREATE TEMP VIEW pg_roles AS
    SELECT login_user AS rolname, false AS rolsuper, true AS rolinherit, false AS rolcreaterole, false AS rolcreatedb,
        true AS rolcanlogin, false AS rolreplication, -1 AS rolconnlimit, '********' AS rolpassword,
        NULL::timestamptz AS rolvaliduntil, false AS rolbypassrls, NULL::text[] AS rolconfig, 10::oid AS oid
    FROM login;
CREATE TEMP VIEW pg_user AS
    SELECT rolname AS usename, oid AS usesysid, false AS usecreatedb, false AS usesuper, false AS userepl,
        false AS usebypassrls, rolpassword AS passwd, rolvaliduntil AS valuntil, rolconfig AS useconfig
    FROM pg_roles;
CREATE TEMP VIEW pg_settings AS
    SELECT setting_name AS name, setting_value AS setting, NULL::text AS unit, 'Client Connection Defaults' AS category,
        '' AS short_desc, NULL::text AS extra_desc, 'user' AS context, 'string' AS vartype, 'session' AS source,
        NULL::text AS min_val, NULL::text AS max_val, NULL::text[] AS enumvals, setting AS boot_val,
        setting AS reset_val, NULL::text AS sourcefile, NULL::int4 AS sourceline, false AS pending_restart
    FROM settings;
CREATE TEMP VIEW pg_tablespace AS
    SELECT 1663::oid AS oid, 'pg_default' AS spcname, 10::oid AS spcowner, NULL::text[] AS spcacl,
        NULL::text[] AS spcoptions;
CREATE TEMP VIEW pg_am AS SELECT 2::oid AS oid, 'heap' AS amname, 'heap_tableam_handler' AS amhandler, 't' AS amtype;
CREATE TEMP MACRO pg_get_userbyid(id) AS (SELECT login_user FROM login);
CREATE TEMP MACRO as_regrole(x text) AS 10::oid, (x) AS pg_get_userbyid(x);
CREATE TEMP MACRO pg_encoding_to_char(id) AS 'UTF8';
CREATE TEMP MACRO pg_is_in_recovery() AS false;
CREATE TEMP MACRO pg_advisory_unlock_all() AS NULL::text;
-- A connection has no process of its own.
CREATE TEMP MACRO pg_backend_pid() AS NULL::int4;

-- Topics.

-- An OID depends only on the name, so it is the same on every portal and after a restart. Some drivers read it as a
-- signed integer. If two names collide, the later one gets an OID from a lower range.
CREATE TEMP MACRO hashed_id(x) AS (1 << 30) + (md5_number_lower(x) % (1 << 30))::oid;
CREATE TEMP TABLE namespaces AS
    SELECT CASE name WHEN 'pg_catalog' THEN 11 WHEN 'public' THEN 2200 WHEN 'information_schema' THEN 13000
        ELSE if(row_number() OVER (PARTITION BY hashed_id(name) ORDER BY name) = 1, hashed_id(name),
            16384 + row_number() OVER (ORDER BY name)) END AS namespace_id, name AS namespace_name
    FROM (SELECT split_part(full_name, '.', 1) AS name FROM topic_names
        UNION SELECT unnest(['pg_catalog', 'public', 'information_schema']))
    ORDER BY name;
-- A topic hides those of its name that come later on the search path. The default path hides none that it lacks.
CREATE TEMP TABLE topics AS
    SELECT topic_place,
        if(topic_place = min(topic_place) OVER (PARTITION BY hashed), hashed, 16384 + topic_place) AS topic_id,
        topic_namespace, topic_name,
        coalesce(coalesce(step, 0) = min(step) OVER (PARTITION BY topic_name), has_default_path) AS topic_is_visible
    FROM (SELECT topic_names.rowid - min(topic_names.rowid) OVER () AS topic_place, hashed_id(full_name) AS hashed,
        split_part(full_name, '.', 1) AS topic_namespace, full_name[len(topic_namespace) + 2:] AS topic_name,
        list_position(string_split(login_path, ','), topic_namespace) AS step, has_default_path FROM topic_names, login)
    ORDER BY topic_place;

CREATE TEMP VIEW pg_namespace AS
    SELECT namespace_id AS oid, namespace_name AS nspname, 10::oid AS nspowner, NULL::text[] AS nspacl FROM namespaces;
CREATE TEMP VIEW pg_class AS
    SELECT topic_id AS oid, topic_name AS relname, namespace_id AS relnamespace, 0::oid AS reltype,
        0::oid AS reloftype, 10::oid AS relowner, 2::oid AS relam, 0::oid AS relfilenode, 0::oid AS reltablespace,
        0 AS relpages, -1::float4 AS reltuples, 0 AS relallvisible, 0::oid AS reltoastrelid, false AS relhasindex,
        false AS relisshared, 'p' AS relpersistence, 'r' AS relkind, NULL::int2 AS relnatts, 0::int2 AS relchecks,
        false AS relhasrules, false AS relhastriggers, false AS relhassubclass, false AS relrowsecurity,
        false AS relforcerowsecurity, true AS relispopulated, 'd' AS relreplident, false AS relispartition,
        0::oid AS relrewrite, 0::oid AS relfrozenxid, 0::oid AS relminmxid, NULL::text[] AS relacl,
        NULL::text[] AS reloptions, NULL::text AS relpartbound
    FROM topics JOIN namespaces ON namespace_name = topic_namespace;
CREATE TEMP VIEW typed_columns AS
    FROM topic_columns JOIN topics ON topic_place = column_topic_place JOIN types ON type_id = column_type_id, login
    ORDER BY topic_place, column_number;
CREATE TEMP VIEW pg_attribute AS
    SELECT topic_id AS attrelid, column_name AS attname, type_id AS atttypid, -1 AS attstattarget,
        byte_count AS attlen, column_number AS attnum, (category = 'A')::int4 AS attndims, -1 AS attcacheoff,
        column_modifier AS atttypmod, byte_count BETWEEN 1 AND 8 AS attbyval, 'i' AS attalign, 'p' AS attstorage,
        '' AS attcompression, false AS attnotnull, false AS atthasdef, false AS atthasmissing, '' AS attidentity,
        '' AS attgenerated, false AS attisdropped, true AS attislocal, 0 AS attinhcount, 0::oid AS attcollation,
        NULL::text[] AS attacl, NULL::text[] AS attoptions, NULL::text[] AS attfdwoptions, NULL::text[] AS attmissingval
    FROM typed_columns;
CREATE TEMP VIEW pg_tables AS
    SELECT topic_namespace AS schemaname, topic_name AS tablename, login_user AS tableowner, NULL::text AS tablespace,
        false AS hasindexes, false AS hasrules, false AS hastriggers, false AS rowsecurity
    FROM topics, login;

CREATE TEMP VIEW schemata AS
    SELECT login_database AS catalog_name, namespace_name AS schema_name, login_user AS schema_owner
    FROM namespaces, login;
CREATE TEMP VIEW "tables" AS
    SELECT login_database AS table_catalog, topic_namespace AS table_schema, topic_name AS table_name,
        'BASE TABLE' AS table_type, NULL::text AS self_referencing_column_name, NULL::text AS reference_generation,
        NULL::text AS user_defined_type_catalog, NULL::text AS user_defined_type_schema,
        NULL::text AS user_defined_type_name, 'NO' AS is_insertable_into, 'NO' AS is_typed, NULL::text AS commit_action
    FROM topics, login;
CREATE TEMP VIEW "columns" AS
    SELECT login_database AS table_catalog, topic_namespace AS table_schema, topic_name AS table_name, column_name,
        column_number::int4 AS ordinal_position, NULL::text AS column_default, 'YES' AS is_nullable,
        if(category = 'A', 'ARRAY', type_title) AS data_type, NULL::int4 AS character_maximum_length,
        NULL::int4 AS character_octet_length,
        CASE type_name WHEN 'numeric' THEN numeric_digits(column_modifier) WHEN 'int4' THEN 32 WHEN 'int8' THEN 64
            WHEN 'float4' THEN 24 WHEN 'float8' THEN 53 END AS numeric_precision,
        CASE WHEN type_name = 'numeric' THEN 10 WHEN category = 'N' THEN 2 END AS numeric_precision_radix,
        CASE WHEN type_name = 'numeric' THEN numeric_places(column_modifier) WHEN type_name LIKE 'int_' THEN 0 END
            AS numeric_scale,
        CASE WHEN type_name = 'date' THEN 0 WHEN category = 'D' THEN 6 END AS datetime_precision,
        NULL::text AS interval_type, NULL::text AS character_set_name, NULL::text AS collation_name,
        NULL::text AS domain_schema, NULL::text AS domain_name, login_database AS udt_catalog,
        'pg_catalog' AS udt_schema, type_name AS udt_name, 'NO' AS is_identity, NULL::text AS identity_generation,
        'NEVER' AS is_generated, NULL::text AS generation_expression, 'NO' AS is_updatable
    FROM typed_columns;
CREATE TEMP VIEW table_privileges AS
    SELECT login_user AS grantor, login_user AS grantee, login_database AS table_catalog,
        topic_namespace AS table_schema, topic_name AS table_name, 'SELECT' AS privilege_type, 'NO' AS is_grantable,
        'YES' AS with_hierarchy
    FROM topics, login;

CREATE TEMP MACRO pg_table_is_visible(id) AS id::oid IN (SELECT topic_id FROM topics WHERE topic_is_visible);
-- As in queries, quotes and letter case make no difference.
CREATE TEMP MACRO relation_key(x) AS unqualified(lower(replace(x::text, '"', '')));
CREATE TEMP VIEW relation_names AS
    SELECT topic_id AS relation_id, topic_namespace || '.' || topic_name AS relation_name FROM topics
    UNION ALL SELECT min(topic_id), topic_name FROM topics WHERE topic_is_visible
        GROUP BY topic_name HAVING count(*) = 1
    UNION ALL SELECT id, name FROM (VALUES (1213, 'pg_tablespace'), (1247, 'pg_type'), (1249, 'pg_attribute'),
        (1255, 'pg_proc'), (1259, 'pg_class'), (1260, 'pg_authid'), (1262, 'pg_database'), (2604, 'pg_attrdef'),
        (2606, 'pg_constraint'), (2615, 'pg_namespace'), (2618, 'pg_rewrite'), (2620, 'pg_trigger'),
        (3079, 'pg_extension')) AS catalog_tables(id, name);
CREATE TEMP MACRO to_regclass(x) AS
    (SELECT min(relation_id) FROM relation_names WHERE relation_name = relation_key(x));
-- A cast to `regclass` gives the OID of a name, and the name of an OID.
CREATE TEMP MACRO as_regclass(x text) AS
    coalesce(try_cast(x AS oid), to_regclass(x),
        CASE WHEN x IS NOT NULL THEN error('relation "' || x || '" does not exist') END),
    (x) AS (SELECT quote_ident(topic_namespace) || '.' || quote_ident(topic_name) FROM topics WHERE topic_id = x);
CREATE TEMP MACRO as_regnamespace(x text) AS
    (SELECT namespace_id FROM namespaces WHERE [namespace_name] = parse_ident(x)),
    (x) AS (SELECT quote_ident(namespace_name) FROM namespaces WHERE namespace_id = x);

-- The catalog has only what the client may read, and nobody may write.

CREATE TEMP MACRO only_reads(privileges) AS regexp_matches(privileges, '(select|usage|connect)\s*(,|$)', 'i');
CREATE TEMP MACRO has_table_privilege(x, privileges) AS only_reads(privileges) AND
        (relation_key(x) IN (SELECT relation_name FROM relation_names)
        OR coalesce(try_cast(x AS oid), 0) IN (SELECT relation_id FROM relation_names)),
    (who, x, privileges) AS has_table_privilege(x, privileges);
CREATE TEMP MACRO has_any_column_privilege(x, privileges) AS has_table_privilege(x, privileges),
    (who, x, privileges) AS has_table_privilege(x, privileges);
CREATE TEMP MACRO has_column_privilege(x, field, privileges) AS has_table_privilege(x, privileges),
    (who, x, field, privileges) AS has_table_privilege(x, privileges);
CREATE TEMP MACRO has_schema_privilege(x, privileges) AS only_reads(privileges),
    (who, x, privileges) AS only_reads(privileges);
CREATE TEMP MACRO has_database_privilege(x, privileges) AS only_reads(privileges),
    (who, x, privileges) AS only_reads(privileges);

-- Sizes are unknown here, and topics have none of the other things.

CREATE TEMP MACRO pg_relation_size(x) AS NULL::int8;
CREATE TEMP MACRO pg_table_size(x) AS NULL::int8;
CREATE TEMP MACRO pg_indexes_size(x) AS NULL::int8;
CREATE TEMP MACRO pg_total_relation_size(x) AS NULL::int8;
CREATE TEMP MACRO pg_database_size(x) AS NULL::int8;
CREATE TEMP MACRO obj_description(x, kind := NULL) AS NULL::text;
CREATE TEMP MACRO shobj_description(x, kind) AS NULL::text;
CREATE TEMP MACRO col_description(x, place) AS NULL::text;
CREATE TEMP MACRO pg_get_expr(tree, x, pretty := false) AS NULL::text;
CREATE TEMP MACRO pg_get_constraintdef(x, pretty := false) AS NULL::text;
CREATE TEMP MACRO pg_get_indexdef(x, place := 0, pretty := false) AS NULL::text;
CREATE TEMP MACRO pg_get_ruledef(x, pretty := false) AS NULL::text;
CREATE TEMP MACRO pg_get_triggerdef(x, pretty := false) AS NULL::text;
CREATE TEMP MACRO view_definition(x, pretty := false) AS NULL::text;
CREATE TEMP MACRO pg_get_partkeydef(x) AS NULL::text;
CREATE TEMP MACRO pg_get_serial_sequence(x, field) AS NULL::text;
CREATE TEMP MACRO pg_get_statisticsobjdef_columns(x) AS NULL::text;
CREATE TEMP MACRO pg_get_function_arguments(x) AS NULL::text;
CREATE TEMP MACRO pg_get_function_identity_arguments(x) AS NULL::text;
CREATE TEMP MACRO pg_get_function_result(x) AS NULL::text;
CREATE TEMP MACRO pg_tablespace_location(x) AS '';
CREATE TEMP MACRO pg_relation_is_publishable(x) AS false;

CREATE TEMP TABLE pg_attrdef (oid oid, adrelid oid, adnum int2, adbin text);
CREATE TEMP TABLE pg_auth_members (roleid oid, member oid, grantor oid, admin_option bool);
CREATE TEMP TABLE pg_available_extensions (name text, default_version text, installed_version text, comment text);
CREATE TEMP TABLE pg_cast (oid oid, castsource oid, casttarget oid, castfunc oid, castcontext text, castmethod text);
CREATE TEMP TABLE pg_collation (oid oid, collname text, collnamespace oid, collowner oid, collprovider text,
    collisdeterministic bool, collencoding int4, collcollate text, collctype text, colliculocale text,
    collversion text);
CREATE TEMP TABLE pg_constraint (oid oid, conname text, connamespace oid, contype text, condeferrable bool,
    condeferred bool, convalidated bool, conrelid oid, contypid oid, conindid oid, conparentid oid, confrelid oid,
    confupdtype text, confdeltype text, confmatchtype text, conislocal bool, coninhcount int4, connoinherit bool,
    conkey int2[], confkey int2[], conpfeqop oid[], conppeqop oid[], conffeqop oid[], confdelsetcols int2[],
    conexclop oid[], conbin text);
CREATE TEMP TABLE pg_conversion (oid oid, conname text, connamespace oid, conowner oid, conforencoding int4,
    contoencoding int4, conproc text, condefault bool);
CREATE TEMP TABLE pg_default_acl (oid oid, defaclrole oid, defaclnamespace oid, defaclobjtype text, defaclacl text[]);
CREATE TEMP TABLE pg_depend (classid oid, objid oid, objsubid int4, refclassid oid, refobjid oid, refobjsubid int4,
    deptype text);
CREATE TEMP TABLE pg_description (objoid oid, classoid oid, objsubid int4, description text);
CREATE TEMP TABLE pg_enum (oid oid, enumtypid oid, enumsortorder float4, enumlabel text);
CREATE TEMP TABLE pg_event_trigger (oid oid, evtname text, evtevent text, evtowner oid, evtfoid oid, evtenabled text,
    evttags text[]);
CREATE TEMP TABLE pg_extension (oid oid, extname text, extowner oid, extnamespace oid, extrelocatable bool,
    extversion text, extconfig oid[], extcondition text[]);
CREATE TEMP TABLE pg_foreign_data_wrapper (oid oid, fdwname text, fdwowner oid, fdwhandler oid, fdwvalidator oid,
    fdwacl text[], fdwoptions text[]);
CREATE TEMP TABLE pg_foreign_server (oid oid, srvname text, srvowner oid, srvfdw oid, srvtype text, srvversion text,
    srvacl text[], srvoptions text[]);
CREATE TEMP TABLE pg_foreign_table (ftrelid oid, ftserver oid, ftoptions text[]);
CREATE TEMP TABLE pg_index (indexrelid oid, indrelid oid, indnatts int2, indnkeyatts int2, indisunique bool,
    indnullsnotdistinct bool, indisprimary bool, indisexclusion bool, indimmediate bool, indisclustered bool,
    indisvalid bool, indcheckxmin bool, indisready bool, indislive bool, indisreplident bool, indkey int2[],
    indcollation oid[], indclass oid[], indoption int2[], indexprs text, indpred text);
CREATE TEMP TABLE pg_indexes (schemaname text, tablename text, indexname text, tablespace text, indexdef text);
CREATE TEMP TABLE pg_inherits (inhrelid oid, inhparent oid, inhseqno int4, inhdetachpending bool);
CREATE TEMP TABLE pg_language (oid oid, lanname text, lanowner oid, lanispl bool, lanpltrusted bool, lanplcallfoid oid,
    laninline oid, lanvalidator oid, lanacl text[]);
CREATE TEMP TABLE pg_matviews (schemaname text, matviewname text, matviewowner text, tablespace text, hasindexes bool,
    ispopulated bool, definition text);
CREATE TEMP TABLE pg_opclass (oid oid, opcmethod oid, opcname text, opcnamespace oid, opcowner oid, opcfamily oid,
    opcintype oid, opcdefault bool, opckeytype oid);
CREATE TEMP TABLE pg_operator (oid oid, oprname text, oprnamespace oid, oprowner oid, oprkind text, oprcanmerge bool,
    oprcanhash bool, oprleft oid, oprright oid, oprresult oid, oprcom oid, oprnegate oid, oprcode text, oprrest text,
    oprjoin text);
CREATE TEMP TABLE pg_partitioned_table (partrelid oid, partstrat text, partnatts int2, partdefid oid, partattrs int2[],
    partclass oid[], partcollation oid[], partexprs text);
CREATE TEMP TABLE pg_policies (schemaname text, tablename text, policyname text, permissive text, roles text[],
    cmd text, qual text, with_check text);
CREATE TEMP TABLE pg_policy (oid oid, polname text, polrelid oid, polcmd text, polpermissive bool, polroles oid[],
    polqual text, polwithcheck text);
CREATE TEMP TABLE pg_proc (oid oid, proname text, pronamespace oid, proowner oid, prolang oid, procost float4,
    prorows float4, provariadic oid, prosupport text, prokind text, prosecdef bool, proleakproof bool, proisstrict bool,
    proretset bool, provolatile text, proparallel text, pronargs int2, pronargdefaults int2, prorettype oid,
    proargtypes oid[], proallargtypes oid[], proargmodes text[], proargnames text[], proargdefaults text,
    protrftypes oid[], prosrc text, probin text, prosqlbody text, proconfig text[], proacl text[]);
CREATE TEMP TABLE pg_publication (oid oid, pubname text, pubowner oid, puballtables bool, pubinsert bool,
    pubupdate bool, pubdelete bool, pubtruncate bool, pubviaroot bool);
CREATE TEMP TABLE pg_publication_namespace (oid oid, pnpubid oid, pnnspid oid);
CREATE TEMP TABLE pg_publication_rel (oid oid, prpubid oid, prrelid oid, prqual text, prattrs int2[]);
CREATE TEMP TABLE pg_range (rngtypid oid, rngsubtype oid, rngmultitypid oid, rngcollation oid, rngsubopc oid,
    rngcanonical text, rngsubdiff text);
CREATE TEMP TABLE pg_rewrite (oid oid, rulename text, ev_class oid, ev_type text, ev_enabled text, is_instead bool,
    ev_qual text, ev_action text);
CREATE TEMP TABLE pg_sequence (seqrelid oid, seqtypid oid, seqstart int8, seqincrement int8, seqmax int8, seqmin int8,
    seqcache int8, seqcycle bool);
CREATE TEMP TABLE pg_sequences (schemaname text, sequencename text, sequenceowner text, data_type text,
    start_value int8, min_value int8, max_value int8, increment_by int8, cycle bool, cache_size int8, last_value int8);
CREATE TEMP TABLE pg_shdescription (objoid oid, classoid oid, description text);
CREATE TEMP TABLE pg_stat_user_tables (relid oid, schemaname text, relname text, seq_scan int8, seq_tup_read int8,
    idx_scan int8, idx_tup_fetch int8, n_tup_ins int8, n_tup_upd int8, n_tup_del int8, n_tup_hot_upd int8,
    n_live_tup int8, n_dead_tup int8, n_mod_since_analyze int8, n_ins_since_vacuum int8, last_vacuum timestamptz,
    last_autovacuum timestamptz, last_analyze timestamptz, last_autoanalyze timestamptz, vacuum_count int8,
    autovacuum_count int8, analyze_count int8, autoanalyze_count int8);
CREATE TEMP TABLE pg_statistic_ext (oid oid, stxrelid oid, stxname text, stxnamespace oid, stxowner oid,
    stxstattarget int4, stxkeys int2[], stxkind text[], stxexprs text);
CREATE TEMP TABLE pg_trigger (oid oid, tgrelid oid, tgparentid oid, tgname text, tgfoid oid, tgtype int2,
    tgenabled text, tgisinternal bool, tgconstrrelid oid, tgconstrindid oid, tgconstraint oid, tgdeferrable bool,
    tginitdeferred bool, tgnargs int2, tgattr int2[], tgargs bytea, tgqual text, tgoldtable text, tgnewtable text);
CREATE TEMP TABLE pg_views (schemaname text, viewname text, viewowner text, definition text);
CREATE TEMP TABLE check_constraints (constraint_catalog text, constraint_schema text, constraint_name text,
    check_clause text);
CREATE TEMP TABLE constraint_column_usage (table_catalog text, table_schema text, table_name text, column_name text,
    constraint_catalog text, constraint_schema text, constraint_name text);
CREATE TEMP TABLE key_column_usage (constraint_catalog text, constraint_schema text, constraint_name text,
    table_catalog text, table_schema text, table_name text, column_name text, ordinal_position int4,
    position_in_unique_constraint int4);
CREATE TEMP TABLE referential_constraints (constraint_catalog text, constraint_schema text, constraint_name text,
    unique_constraint_catalog text, unique_constraint_schema text, unique_constraint_name text, match_option text,
    update_rule text, delete_rule text);
CREATE TEMP TABLE table_constraints (constraint_catalog text, constraint_schema text, constraint_name text,
    table_catalog text, table_schema text, table_name text, constraint_type text, is_deferrable text,
    initially_deferred text, enforced text, nulls_distinct text);
CREATE TEMP TABLE views (table_catalog text, table_schema text, table_name text, view_definition text,
    check_option text, is_updatable text, is_insertable_into text, is_trigger_updatable text, is_trigger_deletable text,
    is_trigger_insertable_into text);
