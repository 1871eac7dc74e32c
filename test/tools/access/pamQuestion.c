/* A PAM module that asks the question in the file that is its argument, and accepts the answer "ok".
   It declares the few parts of Linux-PAM that it uses, so it builds without those headers. */
#include <stdio.h>
#include <string.h>

enum { PAM_SUCCESS = 0, PAM_PROMPT_ECHO_OFF = 1, PAM_AUTH_ERR = 7 };
int pam_prompt(void *pam, int style, char **answer, const char *format, ...);

int pam_sm_authenticate(void *pam, int flags, int argc, const char **argv) {
  char question[4096] = {0}, *answer = NULL;
  FILE *file = fopen(argv[0], "r");
  if (!file) return PAM_AUTH_ERR;
  fread(question, 1, sizeof question - 1, file);
  fclose(file);
  pam_prompt(pam, PAM_PROMPT_ECHO_OFF, &answer, "%s", question);
  return answer && strcmp(answer, "ok") == 0 ? PAM_SUCCESS : PAM_AUTH_ERR;
}

int pam_sm_setcred(void *pam, int flags, int argc, const char **argv) { return PAM_SUCCESS; }
