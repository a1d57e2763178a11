using System.Buffers.Text;
using System.Text;
using System.Text.Unicode;

namespace Strongroom.WebConsole.Keys;

/// <summary>Encrypts and decrypts a small text.</summary>
internal static class KeyTrialTab
{
    public static Html Show(ShownKey key)
    {
        // RSA keys have several algorithms. Symmetric keys have only one, but take a context.
        var options = key.Details.Texts("EncryptionAlgorithms") is [_, _, ..] algorithms
            ? Field.Choice("Algorithm", "algorithm", algorithms, algorithms[^1])
            : Field.Area("Encryption context", "context", rows: 2, hint: "Optional. One name=value in each line.");
        return Columns(
            Card("Encrypt", Form.Of(To("key/encrypt", key.Name), Form.Submit("Encrypt"), Field.Area("Text", "text"), options)),
            Card("Decrypt", Form.Of(To("key/decrypt", key.Name), Form.Submit("Decrypt"), Field.Area("Ciphertext in base64", "text"), options))
        );
    }

    public static JsonObject? ContextOf(Visit visit)
    {
        if (visit.Pairs("context") is not [_, ..] pairs)
        {
            return null;
        }

        if (pairs.DistinctBy(pair => pair.Name).Count() < pairs.Length)
        {
            throw new RefusedException("Each name may occur only once in the encryption context.");
        }

        return new JsonObject(pairs.Select(pair => KeyValuePair.Create<string, JsonNode?>(pair.Name, pair.Value)));
    }

    public static async Task<Reply> EncryptAsync(Visit visit)
    {
        var answer = await CallAsync(visit, "Encrypt", "Plaintext", Convert.ToBase64String(Encoding.UTF8.GetBytes(visit.Exact("text"))));
        return new Fragment(Code(answer.Text("CiphertextBlob")));
    }

    public static async Task<Reply> DecryptAsync(Visit visit)
    {
        var ciphertext = Base64.IsValid(visit["text"]) ? Convert.FromBase64String(visit["text"]) : throw new RefusedException("The ciphertext is not base64.");
        var answer = await CallAsync(visit, "Decrypt", "CiphertextBlob", Convert.ToBase64String(ciphertext));
        var bytes = Aws.Members.Blob(answer, "Plaintext")!;
        return new Fragment(
            Utf8.IsValid(bytes)
                ? Code(Encoding.UTF8.GetString(bytes))
                : Join(Hint("The plaintext is not text, so it is shown in base64."), Code(Convert.ToBase64String(bytes)))
        );
    }

    private static Task<JsonObject> CallAsync(Visit visit, string operation, string member, string data)
    {
        var input = new JsonObject
        {
            ["KeyId"] = visit.Id,
            [member] = data,
            ["EncryptionAlgorithm"] = visit["algorithm"].OrNull(),
            ["EncryptionContext"] = ContextOf(visit),
        };
        return visit.KmsAsync(operation, input);
    }
}
