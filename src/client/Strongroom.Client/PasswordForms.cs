using System.ComponentModel;
using Strongroom.Files;
using Strongroom.Pkcs11;

namespace Strongroom.Client;

/// <summary>Logs in with a typed password, which earlier releases may have stored in another Unicode form.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class PasswordForms
{
    /// <summary>Calls <paramref name="login"/> as few times as possible, because each refusal counts towards the lockout.</summary>
    /// <param name="forms">The result of <see cref="TypedText.FormsOf"/>. Other encodings can follow.</param>
    public static async Task TryAsync(HsmClient client, byte[][] forms, Func<byte[], Task> login, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(forms);
        ArgumentNullException.ThrowIfNull(login);
        if (forms.Length > 1 && await TriesAllFormsAsync(client, cancel).InContext())
        {
            // Send the form from which the HSM can compute most of the others.
            var typed = forms.MaxBy(form => forms.Count(other => Yields(form, other)))!;
            forms = [typed, .. forms.Where(other => !Yields(typed, other))];
        }

        for (var index = 0; ; index++)
        {
            try
            {
                await login(forms[index]).InContext();
                return;
            }
            catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.PinIncorrect && index + 1 < forms.Length) { }
        }
    }

    private static async Task<bool> TriesAllFormsAsync(HsmClient client, CancellationToken cancel) =>
        Version.TryParse((await client.CallAsync<GetClusterInfoRequest, GetClusterInfoReply>(new(), cancel).InContext()).Version, out var version)
        && version >= new Version(0, 8);

    private static bool Yields(byte[] typed, byte[] wanted)
    {
        var forms = TypedText.FormsOf(typed);
        var yields = Array.Exists(forms, form => CryptographicOperations.FixedTimeEquals(form, wanted));
        Array.ForEach(forms, form => CryptographicOperations.ZeroMemory(form));
        return yields;
    }
}
