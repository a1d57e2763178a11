using System.Diagnostics;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Supervision;

/// <summary>The supervisor restarts processes that died. When it dies itself, the HSMs keep running.</summary>
public sealed class SupervisorTests(SupervisorTests.Own own) : IClassFixture<SupervisorTests.Own>
{
    /// <summary>These tests kill processes, so they have their own deployment.</summary>
    public sealed class Own : QuickstartDeployment;

    // Each file "signed" says that a signature was made since the last one was removed. A call that fails ends the program.
    private const string Signer = """
        import os, PyKCS11
        library = PyKCS11.PyKCS11Lib()
        library.load(os.environ["STRONGROOM_PKCS11_MODULE"])
        session = library.openSession(library.getSlotList(tokenPresent=True)[0])
        session.login(os.environ["STRONGROOM_PIN"])
        key = session.findObjects([(PyKCS11.CKA_CLASS, PyKCS11.CKO_PRIVATE_KEY), (PyKCS11.CKA_LABEL, "quickstart")])[0]
        while not os.path.exists("enough"):
            session.sign(key, bytes(32), PyKCS11.Mechanism(PyKCS11.CKM_ECDSA, None))
            open("signed", "w").close()
        """;

    [Fact]
    public void Killed_HSM_is_restarted_with_its_keys()
    {
        var before = own.HsmPid();
        Process.GetProcessById(before).Kill();
        Waiting.Until(
            () => own.OnlyHsm() is var hsm && hsm.GetProperty("state").GetString() == "active" && hsm.GetProperty("pid").GetInt32() != before,
            "the HSM is active again"
        );

        Assert.Contains("quickstart", own.Pkcs11LoggedIn("--list-objects", "--type", "privkey").MustSucceed().Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_command_that_begins_while_the_HSM_is_down_waits_for_it()
    {
        Process.GetProcessById(own.HsmPid()).Kill();

        own.Pkcs11LoggedIn("--list-objects").MustSucceed();
    }

    [Fact]
    public void Second_quickstart_keeps_everything()
    {
        var cluster = own.OnlyHsm().GetProperty("cluster").GetString();
        var pin = own.Pin;

        var again = own.Strongroom("quickstart", "--verbose").MustSucceed();

        Assert.Contains("$ openssl dgst -sha256 -verify", again.Output, StringComparison.Ordinal);
        Assert.Contains("Verified OK", again.Output, StringComparison.Ordinal);
        Assert.Equal(cluster, own.OnlyHsm().GetProperty("cluster").GetString());
        Assert.Contains(pin, File.ReadAllText(Path.Combine(own.Dir, "env")), StringComparison.Ordinal);
        Assert.Single(own.Pkcs11LoggedIn("--list-objects", "--type", "privkey").MustSucceed().Output.Split('\n'), line =>
            line.Contains("label:", StringComparison.Ordinal) && line.Contains("quickstart", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void Running_up_twice_starts_one_supervisor_and_one_HSM()
    {
        var before = own.Status();
        own.Strongroom("up").MustSucceed();
        var after = own.Status();

        Assert.Equal(before.GetProperty("supervisor_pid").GetInt32(), after.GetProperty("supervisor_pid").GetInt32());
        Assert.Single(RunningProcesses.With("strongroom-hsm", own.Dir));
        Assert.Single(RunningProcesses.With("supervise", own.Dir));
    }

    [Fact]
    public void Stop_leaves_no_process_and_up_brings_everything_back()
    {
        own.Strongroom("stop").MustSucceed();
        Waiting.Until(() => RunningProcesses.With(own.Dir).Length == 0, "the supervisor, which has given DIR back, has ended");
        Assert.Equal(1, own.Strongroom("status").ExitCode);
        Assert.Equal("down", own.OnlyHsm().GetProperty("state").GetString());

        // Stopping a stopped deployment is not an error.
        own.Strongroom("stop").MustSucceed();

        // A start must append to the logs, because their earlier lines say why a process has ended.
        const string LastLine = "the last line before the start\n";
        var hsm = own.OnlyHsm().GetProperty("hsm").GetString();
        string[] logs = [$"{own.Dir}/supervisor.log", $"{own.Dir}/servers.log", $"{own.Dir}/hsms/{hsm}/hsm.log"];
        Assert.All(logs, log => Assert.True(File.Exists(log), log));
        Array.ForEach(logs, log => File.AppendAllText(log, LastLine));

        own.Strongroom("up").MustSucceed();
        Assert.Equal("active", own.OnlyHsm().GetProperty("state").GetString());
        own.Pkcs11LoggedIn("--list-objects").MustSucceed();
        Assert.All(logs, log => Assert.Contains(LastLine, File.ReadAllText(log), StringComparison.Ordinal));
    }

    [Fact]
    public async Task Signing_continues_while_every_process_but_the_HSM_is_killed()
    {
        using var scratch = new Scratch();
        var signer = scratch.Write("signer.py", Signer);
        var hsm = own.HsmPid();
        var signing = Task.Run(() => Programs.Run("/usr/bin/python3", [signer], own.Variables, folder: scratch.Folder));
        try
        {
            foreach (
                var killed in (string[][])
                    [
                        ["supervise"],
                        ["serve"],
                        ["supervise", "serve"],
                    ]
            )
            {
                Waiting.Until(() => File.Exists(scratch["signed"]), "a signature was made");
                foreach (var command in killed)
                {
                    // A new supervisor restarts the process of the API servers. `up` may return before the restart.
                    Waiting.Until(
                        () => RunningProcesses.With("strongroom", command, own.Dir) is [var pid] && Programs.Run("kill", ["-KILL", $"{pid}"]).ExitCode == 0,
                        $"{command} was killed"
                    );
                }

                own.Strongroom("up").MustSucceed();
                File.Delete(scratch["signed"]);
            }

            Waiting.Until(() => File.Exists(scratch["signed"]), "signatures are made after all that");
        }
        finally
        {
            scratch.Write("enough", "");
        }

        (await signing).MustSucceed();
        Assert.Equal(hsm, own.HsmPid());
        own.WaitUntilServing();
    }

    [Fact]
    public void Stop_ends_an_HSM_whose_supervisor_was_killed()
    {
        Process.GetProcessById(own.Status().GetProperty("supervisor_pid").GetInt32()).Kill();
        Waiting.Until(() => own.Status().GetProperty("supervisor_pid").GetInt32() == 0, "the supervisor is gone");
        own.Strongroom("status").MustFail("strongroom up");
        own.Strongroom("stop").MustSucceed();
        Assert.Empty(RunningProcesses.With(own.Dir));
        own.Strongroom("up").MustSucceed();
    }

    [Fact]
    public void Invalid_KMS_configuration_file_stops_only_the_KMS()
    {
        var file = Path.Combine(own.Dir, "kms", "kms.json");
        var right = File.ReadAllText(file);
        own.Strongroom("stop").MustSucceed();
        File.WriteAllText(file, right.Replace("{", "{,", StringComparison.Ordinal));
        try
        {
            own.Strongroom("up").MustSucceed();
            own.Pkcs11LoggedIn("--list-objects").MustSucceed();
            own.Strongroom("status").MustFail("kms.json");
        }
        finally
        {
            File.WriteAllText(file, right);
        }

        own.Strongroom("up").MustSucceed();
        own.WaitUntilServing();
    }

    [Fact]
    public void JSON_status_agrees_with_the_text_status()
    {
        own.WaitUntilServing();
        var hsm = own.OnlyHsm();
        var text = own.WaitUntilServing().Output;

        foreach (var name in (string[])["hsm", "cluster", "state", "address"])
        {
            Assert.Contains(hsm.GetProperty(name).GetString()!, text, StringComparison.Ordinal);
        }

        Assert.DoesNotContain('\u001b', text);
        Assert.All(text.Split('\n').Where(line => !line.Contains(own.Dir, StringComparison.Ordinal)), line => Assert.InRange(line.Length, 0, 80));
        Assert.True(hsm.GetProperty("counters").EnumerateObject().Any());
    }

    [Fact]
    public void Logs_command_shows_the_logs_of_the_supervisor_and_the_HSM()
    {
        var logs = own.Strongroom("logs", "--lines", "1000").MustSucceed().Output;

        Assert.Contains($"{own.OnlyHsm().GetProperty("hsm").GetString()}  ", logs, StringComparison.Ordinal);
        Assert.Contains("supervisor  ", logs, StringComparison.Ordinal);
    }

    [Fact]
    public void No_log_contains_a_password()
    {
        // Does not rely on a list of the files, because the HSM may compress and delete a finished part of its audit log at any moment.
        Assert.Empty(Programs.Run("grep", ["-rsF", "--include=*.log", own.Pin.Split(':')[1], own.Dir]).Output);
    }
}
