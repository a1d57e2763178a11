using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Strongroom.EndToEnd.Tests.Machine;
using Strongroom.Files;

namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary>A quickstarted cluster of three HSMs, whose processes a test kills and stops.</summary>
public sealed class Members() : QuickstartDeployment("--hsms", "3")
{
    private const int Port = 2223;

    /// <summary>One HSM of the cluster.</summary>
    public sealed record Member(string Hsm, IPAddress Address)
    {
        /// <summary>Its process; 0 while there is none.</summary>
        public int Pid => RunningProcesses.With("strongroom-hsm\0", Hsm) is [var pid] ? pid : 0;

        /// <summary>Whether it accepts connections.</summary>
        public bool IsServing
        {
            get
            {
                using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
                try
                {
                    socket.Connect(Address, Port);
                    return true;
                }
                catch (SocketException)
                {
                    return false;
                }
            }
        }

        /// <summary>kill -9.</summary>
        public void Kill()
        {
            var pid = 0;
            Waiting.Until(() => (pid = Pid) != 0, $"{Hsm} has a process");
            Process.GetProcessById(pid).Kill();
        }

        /// <summary>SIGCONT.</summary>
        public void Continue() => Signal(Pid, "-CONT");
    }

    /// <summary>The file that records which HSM has the write lock of the cluster's store.</summary>
    public string WriteLockPath => Assert.Single(Directory.GetFiles(Path.Combine(Dir, "clusters"), "*-lock", SearchOption.AllDirectories));

    /// <summary>The ids of the HSMs, in their order.</summary>
    public string[] Ids() => [.. List().Select(member => member.Hsm).Order(StringComparer.Ordinal)];

    /// <summary>
    /// Sends SIGSTOP: the process is suspended, and its connections stay open. Each HSM takes the write lock once a second. This method avoids that moment,
    /// because the supervisor would end an HSM that is suspended in it.
    /// </summary>
    public void Stop(Member member) =>
        Waiting.Until(
            () =>
            {
                var pid = member.Pid;
                Signal(pid, "-STOP");
                if (TurnHolder.Read(WriteLockPath).Pid != pid)
                {
                    return true;
                }

                Signal(pid, "-CONT");
                return false;
            },
            $"{member.Hsm} is stopped outside its turn"
        );

    /// <summary>Runs an action while an HSM is suspended.</summary>
    public void WhileStopped(string hsm, Action operation)
    {
        var stopped = List().Single(member => member.Hsm == hsm);
        Stop(stopped);
        try
        {
            operation();
        }
        finally
        {
            stopped.Continue();
        }
    }

    /// <summary>Sends a signal to one of the processes.</summary>
    public static void Signal(int pid, string signal)
    {
        Assert.NotEqual(0, pid); // which would be this process and all that it has started
        Programs.Run("kill", [signal, pid.ToString(CultureInfo.InvariantCulture)]).MustSucceed();
    }

    /// <summary>
    /// The cluster's HSMs as `strongroom hsm list` shows them. When this returns, all of them serve, including those that an earlier test killed.
    /// </summary>
    public Member[] List()
    {
        var answer = Strongroom("hsm", "list", "--json");
        Assert.True(answer.ExitCode is 0 or 2, answer.Errors); // 2 while no HSM serves yet
        using var listed = JsonDocument.Parse(answer.Output);
        Member[] members =
        [
            .. listed
                .RootElement.EnumerateArray()
                .Select(hsm => new Member(hsm.GetProperty("hsm").GetString()!, IPAddress.Parse(hsm.GetProperty("address").GetString()!))),
        ];
        Array.ForEach(members, member => Waiting.Until(() => member.IsServing, $"{member.Hsm} serves"));
        return members;
    }

    /// <summary>The HSM that makes a program's signatures now. Nobody else may sign.</summary>
    /// <param name="members">The running HSMs.</param>
    /// <param name="sign">Waits until the program has signed some more.</param>
    public static Member FindHome(IReadOnlyCollection<Member> members, Action sign)
    {
        var before = members.ToDictionary(member => member, Signatures);
        sign();
        return members.MaxBy(member => Signatures(member) - before[member])!;
    }

    private static long Signatures(Member member) => MetricOf(member.Address.ToString(), "strongroom_operations_total", "use=\"sign\"", "result=\"ok\"");
}
