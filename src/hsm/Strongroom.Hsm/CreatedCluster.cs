using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Users;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm;

/// <summary>A new cluster.</summary>
/// <param name="Module">The open module of its first HSM.</param>
/// <param name="Code">The one-time code that activates the first admin. It is shown only once and not stored.</param>
public sealed record CreatedCluster(Module Module, string Code)
{
    // 32 characters with 5 bits each, without characters that people confuse (l, o, 0, 1).
    private const string Alphabet = "abcdefghijkmnpqrstuvwxyz23456789";
    private const int CodeLength = 32;

    /// <summary>Creates the first records: the properties and settings of the cluster, and its unactivated admin.</summary>
    internal static async ValueTask<(IReadOnlyList<Change> Changes, string Code)> CreateRecordsAsync(
        ClusterMode mode,
        ModuleOptions options,
        CancellationToken cancel
    )
    {
        string code = GenerateCode();
        byte[] hash = await PasswordHash.CreateAsync(System.Text.Encoding.ASCII.GetBytes(code), options.Passwords, mode == ClusterMode.Fips, cancel);
        var admin = new UserRecord(Accounts.GenerateUserId(), UserNames.FirstAdmin, Role.UnactivatedAdmin, hash, RandomNumber.Generate());
        ClusterSettings first = ChooseFirstSettings(mode, options);
        Change[] settings = first == ClusterSettings.Default ? [] : [Change.Put(ClusterSettings.Path, first.Write())];
        Change creation = Change.Put(CreationRecord.Path, new CreationRecord(mode, options.Clock.GetUtcNow()).Write());
        return ([creation, Change.Put(admin.Path, admin.Write()), .. settings, FormRecord.Put(FormRecord.Baseline)], code);
    }

    // Every command and API that creates a cluster gets here, and a restore does not. A development cluster behaves as CloudHSM does.
    private static ClusterSettings ChooseFirstSettings(ClusterMode mode, ModuleOptions options) =>
        ClusterSettings.Default with
        {
            WrapWithTrusted = options.IsProduction,
            NamedApprovals = options.IsProduction,
            ApproveRights = options.IsProduction,
            StrictFips = mode == ClusterMode.Fips,
            RequireFipsProvider = mode == ClusterMode.Fips && options.FipsProvider,
        };

    private static string GenerateCode()
    {
        Span<byte> bytes = stackalloc byte[CodeLength];
        RandomSource.FillSecret(bytes);
        Span<char> code = stackalloc char[CodeLength];
        for (int i = 0; i < CodeLength; i++)
        {
            code[i] = Alphabet[bytes[i] % Alphabet.Length];
        }

        return code.ToString();
    }
}
