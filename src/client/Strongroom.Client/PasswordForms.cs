using System.ComponentModel;
using Strongroom.Pkcs11;

namespace Strongroom.Client;

/// <summary>Logs in with a typed password, which earlier releases may have stored in another Unicode form.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class PasswordForms
{
    /// <summary>Tries as few forms of a password as possible, as each refusal counts towards the lockout.</summary>
    /// <param name="forms">The forms of the password, the most likely one first.</param>
    /// <param name="formsOf">Returns the forms that an HSM tries for a password. It needs a native library, which this package must not load.</param>
    public static async Task TryAsync(
        HsmClient client,
        byte[][] forms,
        Func<ReadOnlySpan<byte>, byte[][]> formsOf,
        Func<byte[], Task> login,
        CancellationToken cancel = default
    )
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(forms);
        ArgumentNullException.ThrowIfNull(login);
        if (forms.Length > 1 && await TriesAllFormsAsync(client, cancel).InContext())
        {
            // The HSM itself tries several forms of each password that it gets. Those forms need not be sent.
            bool Covers(byte[] sent, byte[] other) => ContainsAndClear(formsOf(sent), other);
            int CountCovered(byte[] sent) => forms.Count(other => Covers(sent, other));
            var best = forms.MaxBy(CountCovered)!;
            forms = [best, .. forms.Where(other => !Covers(best, other))];
        }

        for (var index = 0; ; index++) // A wrong password moves on to the next form. The last refusal is thrown.
        {
            try
            {
                await login(forms[index]).InContext();
                return;
            }
            catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.PinIncorrect && index + 1 < forms.Length) { }
        }
    }

    // Since 0.8, an HSM tries the other Unicode forms of a password itself.
    private static async Task<bool> TriesAllFormsAsync(HsmClient client, CancellationToken cancel)
    {
        var info = await client.GetClusterInfoAsync(cancel).InContext();
        return Version.TryParse(info.Version, out var version) && version >= new Version(0, 8);
    }

    private static bool ContainsAndClear(byte[][] forms, byte[] wanted)
    {
        var contains = Array.Exists(forms, form => CryptographicOperations.FixedTimeEquals(form, wanted));
        Array.ForEach(forms, form => CryptographicOperations.ZeroMemory(form));
        return contains;
    }
}
