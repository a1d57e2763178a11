using System.Text.Json.Nodes;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Evidence;

/// <summary><c>strongroom evidence create</c>, and what an auditor does with its folder.</summary>
public sealed class EvidenceTests(AuditedDeployment deployment) : IClassFixture<AuditedDeployment>
{
    [Fact]
    public void Auditor_verifies_the_folder_and_asks_questions_as_the_manual_says()
    {
        var manual = ManualPage
            .Examples("security/evidence.md", "Verify the folder offline")
            .Concat(ManualPage.Examples("security/evidence.md", "Answer questions with jq"));
        var output = deployment.RunOffline("cd evidence\n" + string.Concat(manual.Select(example => example.Text))).MustSucceed().Output;

        Assert.Contains("Verified: the admin admin of cluster-", output, StringComparison.Ordinal);
        Assert.Contains("named entries are signed", output, StringComparison.Ordinal);
        Assert.Contains("\"complete\": true", output, StringComparison.Ordinal);
        Assert.Matches(@"(?m)^carol\t20\S+\t20\S+$", output);
        Assert.Matches(@"(?m)^admin\t20\S+\t$", output);
        deployment.Run("admin audit verify --path evidence/logs").MustSucceed();
    }

    [Fact]
    public void Statements_cite_the_log_entries_of_their_events()
    {
        var evidence = Read("evidence");

        Assert.Equal(["CreateUser", "DeleteUser"], Operations(evidence, Single(evidence, "roles", "user", "carol")));
        Assert.Equal(["Login"], Operations(evidence, Single(evidence, "failed_logins", "user", "carol")));
        var gone = (string)Single(evidence, "key_exports", "detail", "label \"gone\", under the key \"fixed\"")["facts"]!["secondKeyReference"]!;
        Assert.Equal(["GenerateKey"], Operations(evidence, Single(evidence, "key_creations", "keyReference", gone)));
        Assert.Equal(["DestroyObject"], Operations(evidence, Single(evidence, "key_destructions", "keyReference", gone)));
        Assert.Empty(Where(evidence, "key_ages", "key", gone));
        Assert.Equal(["GenerateKey"], Operations(evidence, Single(evidence, "key_ages", "name", "fixed")));
        Assert.Contains("BackupEnd", Operations(evidence, evidence["sections"]!["backups"]![0]!));
        Assert.Equal(2, Where(evidence, "hsms", "root_of_trust", "file").Length);
        Assert.All(Where(evidence, "roots_of_trust", "root_of_trust", "file"), root => Assert.Equal(["Start"], Operations(evidence, root)));
        Assert.Equal(2, evidence["sections"]!["roots_of_trust"]!.AsArray().Count(root => (bool)root!["attention"]!));
        Assert.Equal(2, Where(evidence, "logs", "intact", "true").Length);
        Assert.Equal(2, Where(evidence, "time", "seconds_ahead", "0").Length);
        Assert.Equal(1, (int)Single(evidence, "quorum", "service", "user")["facts"]!["approvals"]!);

        var access = evidence["sections"]!["key_access"]!
            .AsArray()
            .Single(one => $"{one!["facts"]!["key"]}".EndsWith(Text("rotated.id"), StringComparison.Ordinal));
        Assert.Contains(":user/admin (Policies): CancelKeyDeletion", $"{access!["text"]}", StringComparison.Ordinal);

        // The age of a KMS key counts from its rotation. The call refers to the HSM's signed event for that rotation.
        var rotation = Single(evidence, "kms_calls", "eventName", "RotateKeyOnDemand");
        Assert.Equal(["MakeKeyToken"], Operations(evidence, rotation));
        var made = evidence["entries"]![(string)rotation["entries"]![0]!]!["time"]!.GetValue<DateTimeOffset>();
        var since = Single(evidence, "key_ages", "key", Text("rotated.id"))["facts"]!["material_since"]!.GetValue<DateTimeOffset>();
        Assert.True(since >= made.AddMilliseconds(-1), $"{since:O} is before {made:O}");
    }

    [Fact]
    public void Export_names_the_key_and_its_recipient()
    {
        var export = Single(Read("evidence"), "key_exports", "detail", $"label \"gone\", for the key SHA-256 {Text("recipient.sha256")}");
        Assert.True((bool)export["attention"]!);
    }

    [Fact]
    public void Violations_are_listed_for_cluster_and_account()
    {
        var evidence = Read("evidence");

        Assert.Equal(["non_extractable", "second_approver"], Rules("name", AuditedDeployment.HostileLabel));
        Assert.Equal(["second_approver"], Rules("name", "fixed"));
        Assert.Equal(["non_extractable"], Rules("key", Text("imported.id")));
        Assert.Equal(["non_extractable"], Rules("key", Text("western.id")));
        Assert.Empty(Rules("key", Text("rotated.id")));

        string[] Rules(string fact, string value) => [.. Where(evidence, "violations", fact, value).Select(finding => (string)finding["facts"]!["rule"]!)];
    }

    [Fact]
    public void Auditor_writes_the_evidence_without_the_deployment_and_changes_nothing() =>
        deployment
            .Run(
                $$"""
                echo audrey-password >audrey.password
                strongroom user create audrey --role auditor --password-file audrey.password --as-password-file "$DIR/customer/admin.password"
                strongroom bundle create --out cluster.bundle
                as_audrey() { "$@" --as audrey --as-password-file audrey.password; }
                fails as_audrey strongroom user create mine --password-file audrey.password
                fails as_audrey strongroom audit list --since 2027-01-02 --until 2026-12-01
                fails strongroom trail list --since 2027-01-02 --until 2026-12-01
                fails as_audrey strongroom setting set auto-join on
                as_audrey strongroom audit list --hsm-key gone --operation DestroyObject | grep DestroyObject
                search() { as_audrey strongroom audit list "$@" >found || [ $? = 2 ]; }
                selects() { search "${@:3}" && grep -q "$1" found && ! grep "$2" found; }
                selects DestroyObject CreateUser --hsm-key gone
                selects DestroyObject CreateUser --operation DestroyObject
                selects CreateUser DestroyObject --hsm-user carol
                selects CKR_PIN_INCORRECT CKR_OK --result CKR_PIN_INCORRECT
                selects CKR_PIN_INCORRECT CKR_OK --failures
                search --since 2099-01-01T00:00:00Z
                test ! -s found
                search --until 2020-01-01T00:00:00Z
                test ! -s found
                STRONGROOM_DIR=$PWD/missing as_audrey strongroom evidence create --out remote --bundle cluster.bundle --kms
                bash remote/verify.sh owner-root.crt | grep 'the auditor audrey'
                python3 remote/verify-logs.py owner-root.crt
                as_audrey strongroom evidence create --out local --kms
                for section in kms_calls violations backups; do
                    for kind in local remote; do jq -r ".sections.$section[] | select(.facts.intact == null) | .text" $kind/evidence.json >$kind.txt; done
                    test -s remote.txt && diff local.txt remote.txt
                done
                jq '.endpoint = "https://127.0.0.1:1"' cluster.bundle >stale.bundle
                as_audrey strongroom evidence create --out partial --bundle stale.bundle || [ $? = 2 ]
                jq -e '.sections.key_exports[0] and (.gaps | any(test("trails.*gave no answer")))' partial/evidence.json
                jq -e '.sections.key_access == [.sections.key_access[0] | select(.facts.finding == "unchecked" and .attention)]' partial/evidence.json
                relay={{Path.Combine(Programs.Repository, "tests", "support", "clients", "changing_relay.py")}}
                exec 3< <(exec python3 "$relay" "$AWS_ENDPOINT_URL" "$AWS_CA_BUNDLE" CreateKey ListKeys)
                trap "kill $!" EXIT
                read -r -u 3 port
                jq ".endpoint = \"http://127.0.0.1:$port\"" cluster.bundle >relayed.bundle
                as_audrey strongroom evidence create --out changed --bundle relayed.bundle || [ $? = 2 ]
                jq -e '.gaps | any(test("may be forged"))' changed/evidence.json
                """
            )
            .MustSucceed();

    [Fact]
    public void Page_shows_a_label_as_text()
    {
        var page = Text("evidence/evidence.html");

        Assert.Contains("&lt;script&gt;alert(1)&lt;/script&gt;", page, StringComparison.Ordinal);
        Assert.DoesNotContain("<script", page, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("sed -i s/carol/karol/ evidence.html", "evidence.html was changed")]
    [InlineData("echo >>evidence.json; openssl dgst -sha256 -r evidence.json >SHA256SUMS", "SHA256SUMS was changed")]
    [InlineData("edit seal.json '.records[0] |= sub(\"61646d696e\"; \"6361726f6c\")'", "has not signed the records")]
    [InlineData("cp \"$DIR/ceremony/manufacturer-root.crt\" owner-root.crt", "the root has not certified")]
    [InlineData("set -- logs/*/hsm.crt; cp \"$1\" first; cp \"$2\" \"$1\"; cp first \"$2\"", "names another HSM")]
    public void Verify_script_finds_a_change(string change, string message) => Changed(change, "bash verify.sh").MustFail(message);

    [Theory]
    [InlineData("edit evidence.json '.entries[.sections.key_exports[0].entries[0]].user = \"carol\"'", "differs from the log")]
    [InlineData(
        "edit evidence.json 'del(.sections.kms_calls[] | select(.facts.eventName == \"CreateAlias\")) | .collected = \"2999-01-01T00:00:00Z\" | .until = .collected'",
        "CreateAlias at"
    )]
    [InlineData("sed -i s/payroll/holiday/ evidence.json", "differs from the trail")]
    [InlineData("gzip -d trails/*/*.gz; sed -i s/payroll/holiday/ evidence.json trails/*/*.changes; gzip trails/*/*.changes", "a line of the trail")]
    [InlineData("rm -r trails", "no trail has these calls")]
    [InlineData("edit evidence.json '.sections.failed_logins = []'", "no statement names these entries")]
    [InlineData("edit evidence.json '.sections.key_exports[0].entries += [\"hsm-invented:1\"]'", "no signed log has these entries")]
    [InlineData("gzip -df logs/*/*.gz || true; sed -i s/carol/karol/ logs/*/*.log", "was changed after entry")]
    [InlineData("set -- logs/*/hsm.crt; cp \"$2\" \"$1\"", "names another HSM")]
    [InlineData(
        "set -- logs/hsm-*; openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-384 -nodes -keyout /dev/null -subj /CN=HSM:${1#logs/} -out $1/hsm.crt; cat $1/hsm.crt >>owner-root.crt",
        "has not signed its log"
    )]
    public void Log_script_finds_a_change(string change, string message) => Changed(change, "python3 verify-logs.py").MustFail(message);

    [Fact]
    public void Period_omits_earlier_events_and_keeps_users_that_still_exist()
    {
        var first = Read("evidence");
        var result = deployment.Run($"evidence --out later --rules rules.json --since {first["until"]}");

        // Without --kms, the rules of the accounts can't be checked.
        Assert.Equal(2, result.ExitCode);
        Assert.Contains("rules for accounts were not checked", result.Errors, StringComparison.Ordinal);
        var later = Read("later");
        Assert.False((bool)later["complete"]!);
        Assert.Empty(later["sections"]!["key_exports"]!.AsArray());
        Assert.Empty(Where(later, "roles", "user", "carol"));
        Assert.Equal(["Activate"], Operations(later, Single(later, "roles", "user", "admin")));
        Assert.Equal(2, deployment.RunOffline("bash later/verify.sh").ExitCode);
        Assert.Equal(2, deployment.RunOffline("python3 later/verify-logs.py").ExitCode);
    }

    [Fact]
    public void Restore_test_is_proved_by_the_log_of_the_restored_cluster()
    {
        using var test = new TestDeployment();
        deployment
            .Run(
                $"""
                hsm=$(head -n 1 cluster.backup | cut -d ' ' -f 4)
                strongroom restore --without-kms --dir {test.Dir} --backup cluster.backup --ceremony "$DIR/ceremony" --root-key "$DIR/hsms/$hsm/root.key"
                strongroom store accept --dir {test.Dir} --as-password-file "$DIR/customer/admin.password"
                (. {test.Dir}/env; admin audit export --path restore-test || [ $? = 2 ])
                (. {test.Dir}/env; admin audit list --operation sign || [ $? = 2 ]) | jq -e --arg hsm "$hsm" 'any(.data.uncovered[]; .log == $hsm)'
                evidence --out tested --restore-test restore-test
                python3 tested/verify-logs.py
                """
            )
            .MustSucceed();

        var evidence = Read("tested");
        Assert.Equal(["RestoreEnd"], Operations(evidence, Single(evidence, "backups", "restores", "1")));
        Assert.Empty(Where(evidence, "backups", "operation", "AcceptStore"));
    }

    [Theory]
    [InlineData("--out evidence", "exists already")]
    [InlineData("--out refused --since yesterday", "is not a date or a time")]
    [InlineData("--out refused --rules gone.wrapped", "Cannot read the key rules")]
    [InlineData("--out refused --logs .", "does not contain an audit log")]
    [InlineData("--out refused --restore-test evidence/logs", "is not from a restore test")]
    public void Bad_input_is_refused_and_leaves_no_folder(string options, string message)
    {
        deployment.Run($"evidence {options}").MustFail(message);

        Assert.Empty(Directory.GetDirectories(deployment.Work, "refused*"));
    }

    private static JsonNode[] Where(JsonNode evidence, string section, string fact, string value) =>
        [.. evidence["sections"]![section]!.AsArray().OfType<JsonNode>().Where(statement => statement["facts"]![fact]?.ToString() == value)];

    private static JsonNode Single(JsonNode evidence, string section, string fact, string value) => Assert.Single(Where(evidence, section, fact, value));

    private static string[] Operations(JsonNode evidence, JsonNode statement) =>
        [.. statement["entries"]!.AsArray().Select(name => (string)evidence["entries"]![(string)name!]!["operation"]!)];

    private Finished Changed(string change, string verify) =>
        deployment.RunOffline(
            $$"""
            edit() { jq "$2" "$1" >edited; mv edited "$1"; }
            rm -rf changed; cp -r evidence changed; cd changed
            {{change}}
            {{verify}}
            """
        );

    private string Text(string file) => File.ReadAllText(Path.Combine(deployment.Work, file)).Trim();

    private JsonNode Read(string folder) => JsonNode.Parse(Text($"{folder}/evidence.json"))!;
}
