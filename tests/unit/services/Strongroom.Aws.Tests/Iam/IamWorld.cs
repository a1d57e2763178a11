using System.Xml.Linq;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Tests.Serving;

namespace Strongroom.Aws.Tests.Iam;

/// <summary>Two servers with the IAM API. Requests are written as forms, with ' for " and ~ for the beginning of the account's ARNs.</summary>
public sealed class IamWorld : IAsyncLifetime
{
    public const string All = "{'Statement':{'Effect':'Allow','Action':'*','Resource':'*'}}",
        Trust = "{'Statement':{'Effect':'Allow','Principal':'*','Action':'sts:*'}}";

    public ServedApi Api { get; } = new();

    public async ValueTask InitializeAsync()
    {
        await Api.InitializeAsync();
        Run("EnableIamApi");
    }

    public ValueTask DisposeAsync() => Api.DisposeAsync();

    /// <summary>Runs an operation as a command does, and returns the text that admins would have to approve.</summary>
    internal string? Run(string form)
    {
        var before = Api.Identities.Records.Read();
        Api.Identities.Run(new(form.Split('&')[0], null, Parse(form)), DateTimeOffset.UtcNow);
        return RightsGain.Describe(before, before.WritesTo(Api.Identities.Records.Read()));
    }

    /// <param name="who">An answer with credentials. Null: the admin.</param>
    internal async Task<Answer> CallAsync(string form, Answer? who = null)
    {
        var action = form.Split('&')[0];
        var request = TestRequest.Sts(who is null ? Api.Admin : new(who["AccessKeyId"], who["SecretAccessKey"], default), action);
        if (action is not ("AssumeRole" or "AssumeRoleWithWebIdentity" or "GetSessionToken"))
        {
            (request.Service, request.Body) = ("iam", $"Action={action}&Version=2010-05-08");
        }

        if (who?["SessionToken"] is [_, ..] token)
        {
            request.Headers["X-Amz-Security-Token"] = token;
        }

        request.Body += string.Concat(Parse(form).Select(pair => $"&{pair.Key}={Uri.EscapeDataString(pair.Value)}"));
        request.Change = header => action == "AssumeRoleWithWebIdentity" ? null : header;
        return new(XDocument.Parse((await request.SendAsync(Api.Url)).Text));
    }

    /// <summary>Runs one request a line. After " > " comes its error, or ELEMENT=VALUES of a successful answer.</summary>
    internal async Task<Answer> ExpectAsync(string script, Answer? who = null)
    {
        Answer? answer = null;
        foreach (var line in script.Split('\n').Select(line => line.Split(" > ")))
        {
            answer = await CallAsync(line[0], who);
            var expected = (line.ElementAtOrDefault(1) ?? "").Split('=');
            Assert.True(
                expected is [var name, var values] ? answer["Code"] is "" && answer[name] == values : answer["Code"] == expected[0],
                $"{line[0]}: {answer.Xml}"
            );
        }

        return answer!;
    }

    private Dictionary<string, string> Parse(string form) =>
        form.Replace('\'', '"')
            .Replace("~", $"arn:aws:iam::{Api.Account}:", StringComparison.Ordinal)
            .Split('&')
            .Skip(1)
            .Select(pair => pair.Split('=', 2))
            .ToDictionary(pair => pair[0], pair => pair[1]);

    internal sealed record Answer(XDocument Xml)
    {
        public string this[string name] =>
            string.Join(',', Xml.Descendants().Where(element => element.Name.LocalName == name).Select(element => element.Value));
    }
}
