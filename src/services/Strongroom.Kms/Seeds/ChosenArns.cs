namespace Strongroom.Kms.Seeds;

/// <summary>The AWS Encryption SDK decrypts only if an answer has the ARN of its request. For an id that is not a UUID, the stored ARN differs.</summary>
internal static class ChosenArns
{
    /// <summary>In development mode, wraps an operation so that its answer repeats the request's key ARN.</summary>
    public static Func<AwsCall, CancellationToken, Task<JsonObject>> WithRequestedArn(
        Func<AwsCall, CancellationToken, Task<JsonObject>> operation,
        bool isDevelopment
    )
    {
        return isDevelopment ? AnswerAsync : operation;

        async Task<JsonObject> AnswerAsync(AwsCall call, CancellationToken cancel)
        {
            var answer = await operation(call, cancel);
            if (call.Input.OptionalText("KeyId")?.Split(':', 6) is ["arn", _, _, var region, var account, ['k', 'e', 'y', '/', .. var id]])
            {
                answer["KeyId"] = KeyRecord.ArnOf(region, account, id);
            }

            return answer;
        }
    }
}
