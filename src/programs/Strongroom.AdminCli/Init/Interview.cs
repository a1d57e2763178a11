using Spectre.Console;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.AdminCli.Init;

/// <summary>Asks the person at the terminal for missing answers.</summary>
internal static class Interview
{
    /// <summary>Checks the existing answers, and asks for the others.</summary>
    /// <param name="answers">Answers from a file, or from an interrupted run.</param>
    /// <param name="store">Called after each new answer to store it, so that an interruption loses no answer.</param>
    /// <exception cref="RefusalException">An answer is not valid, or an answer is missing and there is no terminal to ask on.</exception>
    public static InitAnswers Run(InitAnswers answers, Action<InitAnswers> store)
    {
        var hasAsked = false;
        foreach (var question in InitQuestions.All)
        {
            if (!question.Applies(answers))
            {
                continue;
            }

            if (question.Read(answers) is { } given)
            {
                RequireValidAnswer(question, given);
                continue;
            }

            if (question.IsOptional && !hasAsked) // optional questions are asked only after a required one
            {
                continue;
            }

            if (Console.IsInputRedirected)
            {
                throw new RefusalException(
                    $"The answer \"{question.Member}\" is missing, and there is no terminal to ask on.",
                    $"{question.Why}\nWrite it into a file of answers, and name that with --answers. docs/start/production.md has an example."
                );
            }

            answers = question.Write(answers, Ask(question, question.Default(answers)));
            hasAsked = true;
            store(answers);
        }

        return answers;
    }

    private static void RequireValidAnswer(InitQuestion question, string answer)
    {
        if (question.Choices.Length > 0 && !question.Choices.Contains(answer))
        {
            throw new RefusalException($"\"{question.Member}\" is {string.Join(" or ", question.Choices)}, not {answer}.");
        }

        if (question.FindFault(answer) is { } fault)
        {
            throw new RefusalException($"\"{question.Member}\": {fault}");
        }
    }

    private static string Ask(InitQuestion question, string? defaultAnswer)
    {
        Screen.Line();
        AnsiConsole.Write(new Text(question.Why + "\n")); // wraps lines between words

        // Spectre.Console adds the colon itself if it shows a default or a list of choices.
        var colon = defaultAnswer is null && question.Choices.Length == 0 ? ":" : "";
        var prompt = new TextPrompt<string>(Markup.Escape(question.Prompt + colon), StringComparer.OrdinalIgnoreCase).Validate(Validate);
        if (defaultAnswer is not null)
        {
            prompt.DefaultValue(defaultAnswer);
        }

        return AnsiConsole.Prompt(question.Choices.Length > 0 ? prompt.AddChoices(question.Choices) : prompt);

        ValidationResult Validate(string text) =>
            question.FindFaultOfNewAnswer(text) is { } fault ? ValidationResult.Error(Markup.Escape(fault)) : ValidationResult.Success();
    }
}
