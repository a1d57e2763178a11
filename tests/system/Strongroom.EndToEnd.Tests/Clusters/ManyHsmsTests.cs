using System.Diagnostics;
using System.Text;
using Strongroom.EndToEnd.Tests.Durability;
using Strongroom.EndToEnd.Tests.Pkcs11Binding;
using Strongroom.Files;

namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary>Programs notice nothing when HSMs of their cluster are lost, come back, join and leave.</summary>
public sealed class ManyHsmsTests(Members own) : IClassFixture<Members>
{
    private const string Key = "quickstart";
    private static readonly Mechanism Ecdsa = new(Ckm.EcdsaWith("SHA-256"));

    [Fact]
    public void Signing_continues_while_HSMs_are_killed_and_stopped()
    {
        using var token = Token.Of(own);
        var signers = new Signers(token, Key);
        var members = own.List();

        var killed = Members.FindHome(members, signers.WaitForMore);
        var before = killed.Pid;
        killed.Kill();
        signers.WaitForMore();
        var stopped = Members.FindHome([.. members.Except([killed])], signers.WaitForMore);
        own.Stop(stopped);
        signers.WaitForMore();
        Waiting.Until(() => killed.Pid is var pid && pid != 0 && pid != before && killed.IsServing, "the supervisor has started the killed HSM again");

        // The program now uses one of the two running HSMs, maybe the one that was killed.
        Assert.NotEqual(stopped, Members.FindHome([.. members.Except([stopped])], signers.WaitForMore));
        stopped.Continue();
        signers.Stop();
    }

    [Fact]
    public void Signing_continues_during_a_rolling_restart()
    {
        using var token = Token.Of(own);
        var signers = new Signers(token, Key);
        foreach (var member in own.List())
        {
            var before = member.Pid;
            own.Strongroom("hsm", "restart", member.Hsm).MustSucceed();
            Assert.True(member.IsServing);
            Assert.NotEqual(before, member.Pid);
            signers.WaitForMore();
        }

        signers.Stop();
    }

    [Fact]
    public void KMS_calls_continue_while_HSMs_are_killed_in_turn_and_all_at_once()
    {
        using var callers = new KmsCallers(own);
        callers.WaitForMore();
        foreach (var member in own.List())
        {
            member.Kill();
            callers.WaitForMore();
        }

        Array.ForEach(own.List(), member => member.Kill());
        callers.WaitForMore();
        callers.Stop();
    }

    [Fact]
    public void State_that_only_the_lost_HSM_had_fails_with_the_documented_codes()
    {
        using var token = Token.Of(own);
        var key = Assert.Single(token.Find(CkAttribute.Of(Cka.Class, Ck.PrivateKey), CkAttribute.Of(Cka.Label, Encoding.ASCII.GetBytes(Key))));
        var (made, sessionKey) = token.Generate(new(Ckm.AesKeyGen), CkAttribute.Of(Cka.ValueLen, 32), CkAttribute.Of(Cka.Encrypt, true));
        Assert.Equal(Ck.Ok, made);
        var home = Members.FindHome(own.List(), () => Assert.Equal(Ck.Ok, token.Sign(Ecdsa, key, [1]).Rv));

        Assert.Equal(Ck.OperationNotInitialized, token.InParts("C_Sign", Ecdsa, key, PartsAndLoss(), _ => { }));
        Assert.Equal(Ck.KeyHandleInvalid, token.Encrypt(Mechanism.WithIv(Ckm.AesCbcPad, new byte[16]), sessionKey, [1]).Rv);
        Assert.Equal(Ck.ObjectHandleInvalid, token.Destroy(sessionKey));
        Assert.Equal(
            Ck.Ok,
            token.InParts(
                "C_Sign",
                Ecdsa,
                key,
                [
                    [1],
                    [2],
                ],
                _ => { }
            )
        );
        home.Continue();

        IEnumerable<byte[]> PartsAndLoss()
        {
            // The library collects smaller parts, and then needs no state in the HSM.
            yield return new byte[600_000];
            own.Stop(home);
            yield return new byte[600_000];
        }
    }

    [Fact]
    public void HSM_that_is_stopped_with_the_write_lock_is_terminated_and_the_others_keep_writing()
    {
        using var token = Token.Of(own);
        var makers = new KeyMakers(token, "stopped in its turn");
        makers.WaitForMore(10);
        var stopped = StopWithWriteLock();
        makers.WaitForMore(10);
        makers.Stop();

        Assert.DoesNotContain(stopped, RunningProcesses.With("strongroom-hsm", own.Dir));
        makers.AssertAllThereOnce();
    }

    [Fact]
    public void Programs_use_a_new_HSM_and_leave_a_removed_one()
    {
        using var token = Token.Of(own);
        var signers = new Signers(token, Key);
        var old = own.List();

        own.Strongroom("hsm", "create", "--zone", "d").MustSucceed();
        var added = Assert.Single(own.List().Except(old));
        var removed = Members.FindHome(old, signers.WaitForMore);

        // For a wrong password nothing is erased.
        Assert.Contains(
            "password",
            own.Strongroom("hsm", "delete", removed.Hsm, "--as-password-file", Path.Combine(own.Dir, "customer", "crypto_user.password")).Errors,
            StringComparison.Ordinal
        );
        Assert.Contains(removed, own.List());
        signers.WaitForMore();
        own.Strongroom("hsm", "delete", removed.Hsm, "--as-password-file", Path.Combine(own.Dir, "customer", "admin.password")).MustSucceed();
        signers.WaitForMore();

        // Now the new one is the only one that answers.
        var others = old.Except([removed]).ToArray();
        Array.ForEach(others, own.Stop);
        signers.WaitForMore();
        Array.ForEach(others, member => member.Continue());
        signers.Stop();
    }

    [Fact]
    public async Task One_HSM_with_all_keys_remains_when_all_are_removed_at_once()
    {
        var members = own.List();
        string[] admin = ["--as-password-file", Path.Combine(own.Dir, "customer", "admin.password")];
        await Task.WhenAll(members.Select(member => Task.Run(() => own.Strongroom(["hsm", "delete", member.Hsm, .. admin]))));

        var left = own.List();
        Assert.InRange(left.Length, 1, members.Length - 1);
        using (var token = Token.Of(own))
        {
            var key = Assert.Single(token.Find(CkAttribute.Of(Cka.Class, Ck.PrivateKey), CkAttribute.Of(Cka.Label, Encoding.ASCII.GetBytes(Key))));
            Assert.Equal(Ck.Ok, token.Sign(Ecdsa, key, [1]).Rv);
        }

        // This is the state after a removal was killed in its last step.
        var gone = members.Except(left).First().Hsm;
        var leftover = Directory.CreateDirectory(Path.Combine(own.Dir, "hsms", gone));
        Assert.Contains("removed from", own.Strongroom(["hsm", "delete", gone, .. admin]).MustSucceed().Output, StringComparison.Ordinal);
        Assert.False(Directory.Exists(leftover.FullName));
        for (var zone = left.Length; zone < members.Length; zone++)
        {
            own.Strongroom("hsm", "create", "--zone", "c").MustSucceed();
        }
    }

    /// <summary>Stops an HSM while it has the write lock of the cluster's store.</summary>
    /// <returns>its process id</returns>
    private int StopWithWriteLock()
    {
        var (lockPath, began) = (own.WriteLockPath, Stopwatch.GetTimestamp());
        while (true)
        {
            Assert.True(Stopwatch.GetElapsedTime(began) < TimeSpan.FromMinutes(2), "no HSM was met in its turn to write");
            var pid = (int)TurnHolder.Read(lockPath).Pid;
            if (pid == 0)
            {
                continue;
            }

            var process = new TurnHolder(pid, TurnHolder.StartOf(pid), 0);
            Members.Signal(pid, "-STOP");

            // The signal takes effect later, and the supervisor may end the HSM before this thread continues.
            Waiting.Until(() => process.StandsStill || TurnHolder.StartOf(pid) != process.Started, "the HSM has stopped or ended");
            if (TurnHolder.Read(lockPath).Pid == pid || Programs.Run("kill", ["-CONT", $"{pid}"]).ExitCode != 0)
            {
                return pid;
            }
        }
    }
}
