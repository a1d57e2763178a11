using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Files;

namespace Strongroom.Migration.Tokens;

/// <summary>Copies objects between Strongroom and a token of another PKCS#11 module.</summary>
/// <param name="askPin">Gets the token's label, and returns the Unicode forms of its PIN, the normalized form first. They are cleared.</param>
public sealed class ModuleMigration(string module, Func<string, byte[][]> askPin)
{
    /// <summary>The label of the other token. Null if its module has only one.</summary>
    public string? Token { get; init; }

    /// <summary>Only objects with one of these labels are moved. Empty: all objects.</summary>
    public string[] Labels { get; init; } = [];

    /// <summary>Whether a new key is generated for each key that can't be moved.</summary>
    public bool Replaces { get; init; }

    /// <summary>Whether Strongroom is the source.</summary>
    public bool IsFromStrongroom { get; init; }

    public Task RunAsync(OwnToken strongroom, MigrationReport report, IProgress<ProgressReport> progress) => strongroom.UseAsync(report, ownToken =>
        {
            using var otherToken = Pkcs11Token.Open(File.Exists(module) ? Path.GetFullPath(module) : module, Token);

            // The token compares the PIN with the bytes that its owner once typed, so it must not be converted to another Unicode form.
            var forms = askPin(otherToken.Label);
            try
            {
                otherToken.LogIn(forms.Last(form => TypedText.Normalize(form).SequenceEqual(forms[0])));
            }
            finally
            {
                TypedText.ClearForms(forms, except: null);
            }

            var (source, target) = IsFromStrongroom ? (ownToken, otherToken) : (otherToken, ownToken);
            new TokenMigration(source, target, report, Replaces, IsFromStrongroom).Run(Labels);
            progress.Note(
                $"""
                When you switch, change these settings of your applications:
                  module  {(IsFromStrongroom ? strongroom.Module : module)} -> {(IsFromStrongroom ? module : strongroom.Module)}
                  token   {source.Label} -> {target.Label}, also after "token=" in PKCS#11 URIs
                  PIN     {(IsFromStrongroom ? $"the PIN of {otherToken.Label}" : "user:password of the crypto user")}
                """
            );
            return Task.CompletedTask;
        });
}
