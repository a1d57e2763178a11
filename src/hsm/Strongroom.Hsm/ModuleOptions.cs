using Strongroom.Files;
using Strongroom.Hsm.KmsKeys;
using Strongroom.Hsm.Membership;
using Strongroom.Store;

namespace Strongroom.Hsm;

/// <summary>Settings of a module.</summary>
public sealed record ModuleOptions(string Cluster, string Hsm)
{
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>A clock that nobody can change.</summary>
    public BootClock BootClock { get; init; } = BootClock.System;

    /// <summary>Measures elapsed time, for data that expires. Null, as in tests: the time is not stored.</summary>
    public PassedTime? Passed { get; init; }

    /// <summary>Maximum number of keys that are open at the same time. (A process without privileges can lock 8 MiB of memory.)</summary>
    public int LiveKeys { get; init; } = 20_000;

    /// <summary>Whether a FIPS provider is loaded and its self-test ran.</summary>
    public bool FipsProvider { get; init; }

    /// <summary>Whether the HSM's root of trust is not a file. A cluster that such an HSM creates begins with its protections on.</summary>
    public bool IsProduction { get; init; }

    /// <summary>How expensive each guess of a new password is. The stored hash contains this cost, and is always checked with it.</summary>
    public PasswordCost Passwords { get; init; } = PasswordCost.Login;

    /// <summary>Settings of the HSM's audit log. Null means that there is none, which is allowed only in tests.</summary>
    public Audit.AuditSetup? Audit { get; init; }

    /// <summary>Receives a line for the HSM's own log. It must not block.</summary>
    public Action<string> Notice { get; init; } = _ => { };

    /// <summary>
    /// Receives the key of a new epoch before any data is read that is encrypted with it. Called on the thread that applies commits, with
    /// the cluster's HSMs by id.
    /// </summary>
    public Action<EpochKey, IReadOnlyDictionary<string, Member>> TakeEpochKey { get; init; } = (_, _) => { };

    /// <summary>Reads the keys of new epochs from the store, after this HSM has missed commits that the history no longer has.</summary>
    public Func<IStore, CancellationToken, Task>? FetchEpochKeys { get; init; }

    /// <summary>Generates the key of an epoch, and encrypts it for these members. If it is committed, <see cref="TakeEpochKey"/> receives it.</summary>
    public Func<ulong, IReadOnlyList<Member>, EpochKey> DrawEpochKey { get; init; } = (_, _) => throw new NotSupportedException("This module has no identity.");

    /// <summary>Asks a member, which presents the given certificate, whether it runs a version before 0.11.0. False if it does not answer.</summary>
    public Func<Member, ClusterCertificate, CancellationToken, Task<bool>> RunsOldProgram { get; init; } = (_, _, _) => Task.FromResult(false);

    /// <summary>Stores the cluster keys from an epoch on durably, and no earlier ones. Returns false if the disk is full.</summary>
    public Func<ulong, bool> KeepClusterKeys { get; init; } = _ => true;

    /// <summary>Stores the domain keys of the KMS's tokens. By default they are lost when the process ends.</summary>
    public ITokenKeyFile TokenKeys { get; init; } = new KmsKeys.MemoryKeyFile();

    public Version Version { get; init; } = typeof(ModuleOptions).Assembly.GetName().Version ?? new Version(0, 0);
}
