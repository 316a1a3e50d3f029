import EddyText
import TesterSupport
import Testing

@Suite(.threaded) struct SecretsTests {
  private func secrets(_ variables: [String]) -> Secrets {
    var secrets = Secrets()
    for entry in variables { secrets.add(entry: entry) }
    return secrets
  }

  @Test(arguments: [
    #"d"m/y &é😀\4711"#, #"d\"m/y &é😀\\4711"#, #"d\"m\/y \u0026\u00e9\ud83d\ude00\\4711"#,
    #"d\\\"m/y &\\u00e9\\ud83d\\ude00\\\\4711"#, "d%22m%2Fy+%26%C3%A9%F0%9F%98%80%5C4711",
    "d%22m/y%20%26%c3%a9%f0%9f%98%80%5c4711", #"d&quot;m/y &amp;é😀\4711"#,
    #"d"m/y &\xc3\xa9\xf0\x9f\x98\x80\\4711"#,
  ])
  func `a value is masked however it is escaped`(text: String) {
    expectEqual(secrets([#"API_TOKEN=d"m/y &é😀\4711"#]).mask("<\(text)>"), "<${API_TOKEN}>")
  }

  @Test(arguments: ["ZHVtbXktdG9rZW4tNDcxMQ==", "YTpkdW1teS10b2tlbi00NzEx", "YWJjOmR1bW15LXRva2VuLTQ3MTE="])
  func `a value is masked in base64`(text: String) {
    expectContains(secrets(["GH_PAT=dummy-token-4711"]).mask(text), "${GH_PAT}")
  }

  @Test(arguments: [
    ("'dummy-to...ken-4711'", "'${KEY}...${KEY}'"), ("got dummy-token-4…", "got ${KEY}…"),
    ("waiting... dummy", "waiting... dummy"),
  ])
  func `the ends of a truncated value are masked`(text: String, masked: String) {
    expectEqual(secrets(["KEY=dummy-token-4711"]).mask(text), masked)
  }

  @Test(arguments: [
    ("amqp://app:dummy-pw@queue:5672/", "amqp://app:***@queue:5672/"),
    ("GET /a?api_key=dummy-1&key=x&token=33 HTTP/1.1", "GET /a?api_key=***&key=x&token=33 HTTP/1.1"),
    ("CREATE USER app PASSWORD 'dummy-1';", "CREATE USER app PASSWORD '***';"),
    ("create user app identified by 'dummy-1'", "create user app identified by '***'"),
    ("CREATE USER\n\ta\nIDENTIFIED BY 'dummy-1'", "CREATE USER\n\ta\nIDENTIFIED BY '***'"),
    ("> Authorization: Bearer dummy-1", "> Authorization: Bearer ***"),
    (#""GET /\r\ncookie: a=dummy-1\r\nHost: b""#, #""GET /\r\ncookie: ***\r\nHost: b""#),
    ("{'X-Api-Key': 'dummy-1', 'key': 'a'}", "{'X-Api-Key': '***', 'key': 'a'}"),
  ])
  func `an unknown value is masked by its place`(text: String, masked: String) {
    expectEqual(Secrets().mask(text), masked)
    expectEqual(Secrets().mask(masked), masked)
  }

  @Test(arguments: [
    "postgres://postgres:postgres@postgres/app_db", "--- FAIL: TestCookie: bad", "Idempotency-Key: dummy-1",
    "curl -H \"Authorization: Bearer $TOKEN\"", "test_password_reset", "/run/secrets/key", "86400 disabled",
    "http://a:80/b@c", "a swordfish", "auth:8080 user_id", "a row is identified by 'id'",
  ])
  func `names and settings stay readable`(text: String) {
    let known = secrets([
      "POSTGRES_PASSWORD=postgres", "DB_PASSWORD=app_db", "POSTGRES_DB=app_db", "A_PASSWORD=test_password",
      "TLS_KEY=/run/secrets/key", "TOKEN_LIFETIME=86400", "AUTH=disabled", "B_PASSWORD=swordfish",
      "AUTH_ADDR=auth:8080", "KEY_COLUMN=user_id",
    ])
    expectEqual(known.mask(text), text)
  }

  @Test func `a weak value is masked beside its name`() {
    expectEqual(
      secrets(["PASS=swordfish"]).mask("PASS=swordfish a://b:swordfish@c"), "PASS=${PASS} a://b:${PASS}@c")
  }

  @Test func `a URL and its password have variables`() {
    let known = secrets(["DATABASE_URL=pg://app:dummy-pw-1@db/app"])
    expectEqual(
      known.mask("pg://app:dummy-pw-1@db/app dummy-pw-1"), "${DATABASE_URL} ${DATABASE_URL_PASSWORD}")
  }

  @Test(arguments: [
    ("A_URL=pg://a:%21dummy-1@db/x", "!dummy-1"), ("A_URL=pg://a:du$m&m,y'1@db/x", "du$m&m,y'1"),
    ("DSN=host=db password=dummy-1", "dummy-1"), ("JDBC=jdbc:sqlserver://db;password=dummy-1;a=b", "dummy-1"),
    ("DSN=app:dummy-1@tcp(db:3306)/x", "dummy-1"),
    (#"CONFIG={"user": "a", "password": "dummy-1"}"#, "dummy-1"),
    ("PASSWORD_DB=dummy-1", "dummy-1"), ("AWS_SECRET_ACCESS_KEY=/dummyK7.bP", "/dummyK7.bP"),
    ("X_TOKEN=dummy/1+x", "dummy%252F1%252Bx"),
  ])
  func `a password in a variable is masked by itself`(entry: String, text: String) {
    expectPrefix(secrets([entry]).mask(text), "${")
  }

  @Test(arguments: [
    "--password dummy-1", "--api-key=dummy-1", "curl -u admin:dummy-1 db", "A_KEY=dummy-1 run",
    "redis-cli -h db -a dummy-1 ping", "mysql -u app -pdummy-1 shop", "curl -u :dummy-1 db",
    "curl -u 12:dummy-1 db", "x=$(mysql -pdummy-1)", "x=$(mysqlcheck -e 'a;' -pdummy-1 db)",
    "$CURL -H 'a; b' -u admin:dummy-1 db", "mysql -p'dummy-1'",
  ])
  func `a password in a command gets a variable`(line: String) {
    var known = Secrets()
    known.add(arguments: ["--run", line])
    expectEqual(known.value(of: known.variables(in: line).first ?? ""), "dummy-1")
  }

  @Test(arguments: [
    "mysqladmin ping; find -print-all", "./mysql.test -parallel=4", "gosu -u 1000:app-group",
    "a --secret /run/a-1",
  ])
  func `other arguments are no passwords`(line: String) {
    var known = Secrets()
    known.add(arguments: ["--run", line])
    expectEqual(known.mask(line), line)
  }

  @Test(arguments: ["a --password 'du;mmy pw-1'", "mysql -p\"du;mmy pw-1\" db"])
  func `a quoted password is masked whole`(line: String) {
    var known = Secrets()
    known.add(arguments: ["--run", line])
    expectEqual(known.mask(line), line.replacing("du;mmy pw-1", with: "${SECRET}"))
  }

  @Test func `two values of one name have two variables`() {
    expectEqual(secrets(["KEY=dummy-1", "KEY=dummy-2"]).mask("dummy-1 dummy-2"), "${KEY} ${KEY_2}")
  }

  @Test func `each line of a key is masked`() {
    var known = Secrets()
    known.add(secret: "-----BEGIN KEY-----\nZHVtbXktbGluZS1vbmUK\nZHVtbXktbGluZS10d28K\n", named: "tls.key")
    expectEqual(known.mask("-----BEGIN KEY----- ZHVtbXktbGluZS10d28K"), "-----BEGIN KEY----- ${tls_key}")
  }

  @Test func `a masked number is still JSON`() {
    expectEqual(secrets(["CARD_KEY=4111111111111111"]).mask(#"{"a":4111111111111111}"#), #"{"a":0}"#)
  }
}
