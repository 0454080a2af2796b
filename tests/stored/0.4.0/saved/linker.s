# The dynamic linker of python.c. It begins as that of glibc does, and then only jumps to AT_ENTRY.
    .globl start
start:
    mov %rsp, %rdi
    call link
    jmp *%rax
link:
    mov (%rdi), %rax
    lea 16(%rdi,%rax,8), %rsi
skip_environment:
    lodsq
    test %rax, %rax
    jnz skip_environment
find_entry:
    lodsq
    cmp $9, %rax
    lodsq
    jne find_entry
    ret
